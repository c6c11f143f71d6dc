# shellcheck shell=bash
# The write-set log is encrypted at rest, the arbitrator's too: turned on while running, with crash recovery, IST and
# rotation, and a start with a missing or wrong key is refused without loss.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
profile_without log_key "it begins with a log in clear"
test_begin
must with_plugin
keys=$LS_WORK/keys
write_keys() { printf '%s\n' "$@" >"$keys" && chmod 600 "$keys" && server_owns "$keys"; }
one="1;$(openssl rand -hex 32)"
two="2;$(openssl rand -hex 32)"
must write_keys "$one"
NODES=2
must node_prepare 1
NODE_OPTIONS="log.key_file=$keys" must node_prepare 2
must node_start 1 --wsrep-new-cluster
must node_start 2
ARBITRATOR_OPTIONS="log.key_file=$keys"
must arbitrator_launch 3
must wait_until 30 arbitrator_counts 3 1
must keys_table 1 t.k

set_option() { sql "$1" "SET GLOBAL wsrep_provider_options='$2'"; }
is_refused() { ! set_option "$@" 2>/dev/null; }
uses_keys() { [ "$(status "$1" lockstep_log_keys)" = "$2" ]; }
encrypts() { [ "$(status "$1" lockstep_log_encrypted)" = "$2" ]; }
log_dir() { if [ "$1" = 3 ]; then arbitrator_state 3; else echo "$(node_dir "$1")/data"; fi; }
shows() { grep -qs "$2" "$(log_dir "$1")"/lockstep-*.sst; }
hides() { compgen -G "$(log_dir "$1")/lockstep-0*.sst" >/dev/null && ! shows "$@"; }
log_sum() { cat "$(log_dir 2)"/lockstep-0*.sst | md5sum; }

must sql 1 "INSERT INTO t.k VALUES ('first-secret')"
must tables_equal "1 2" t.k
expect "a log without a key shows its rows" shows 1 first-secret
expect "a key file in the data directory is refused" eval "cp -p $keys $(log_dir 1)/keys && is_refused 1 log.key_file=$(log_dir 1)/keys"
must set_option 1 "log.key_file=$keys"
expect "encryption starts while the node runs" wait_until 30 encrypts 1 ON
expect "the status says that older segments are in clear" uses_keys 1 none,1

load_start a 1 t.k
must load_grows a
must sql 2 "INSERT INTO t.k VALUES ('second-secret');
    CREATE TABLE t.b (id INT PRIMARY KEY, b LONGBLOB); INSERT INTO t.b VALUES (1, REPEAT('large-secret', 200000))"
node_kill 2
must load_grows a
load_stop a
for i in 1 2 3; do
    for secret in second-secret large-secret; do expect "the log of node$i hides $secret" hides $i $secret; done
done

before=$(log_sum)
must write_keys "1;$(openssl rand -hex 32)"
log_mark 2
node_launch 2
expect "with a wrong key the server exits" ends_within 60 2
expect "and says why" log_adds 2 "is encrypted with key 1, but the key file has another key under this ID"
node_kill 2
must rm "$keys"
node_launch 2
expect "without the key file it exits" ends_within 60 2
expect "and names the file" log_adds 2 "cannot use the key file $keys"
node_kill 2
expect_same "the log is unchanged" "$before" "$(log_sum)"
must write_keys "$one"
log_mark 2
must node_start 2
expect "with its key the node recovers, and catches up by IST" came_back_by_ist 2
expect "nothing acknowledged is lost" nothing_lost a 2 t.k

must write_keys "$two"
expect "a key that is in use cannot be dropped" is_refused 2 log.key_reload=1
must write_keys "$one" "$two"
load_start b 2 t.k
must load_grows b
log_mark 3
for i in 1 2; do must set_option $i log.key_reload=1; done
kill -HUP "$(node_pid 3)"
expect "rotation moves the log to the new key" wait_until 30 uses_keys 2 2
expect "and leaves what is in clear" wait_until 30 uses_keys 1 none,2
expect "the arbitrator rotates on SIGHUP" wait_until 30 log_adds 3 "Keys that the write-set log uses now: 2$"
expect "writes go on" load_grows b
load_stop b
must write_keys "$two"
node_kill 2
node_kill 3
log_mark 2 3
must arbitrator_launch 3
must node_start 2
expect "the old key is no longer needed" came_back_by_ist 2
expect "by the arbitrator neither" wait_until 30 arbitrator_counts 3 1
expect "all rows are there" nothing_lost b 2 t.k
expect "on both nodes" tables_equal "1 2" t.k t.b

must set_option 2 log.encrypt=no
expect "encryption ends while the node runs" wait_until 30 encrypts 2 OFF
must sql 2 "INSERT INTO t.k VALUES ('third-secret')"
expect "new rows are in clear" shows 2 third-secret
