# shellcheck shell=bash
# The write-set log between this release and the last: each opens the other's, and the last one refuses an encrypted
# log without changing it.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
profile_without log_key "the old release has no such option"
test_begin
must "$LS_ROOT/scripts/build-release" 4fc6e78
must install -m 644 "$LS_ROOT/build/releases/4fc6e78/liblockstep.so" "$LS_WORK/old.so"
old=--wsrep-provider=$LS_WORK/old.so
must with_plugin
must cluster_prepare 2
must sed -i 's/gcache.size=64M;//' "$(node_dir 2)/my.cnf"
must node_start 1 "$old" --wsrep-new-cluster
must node_start 2 "$old"
must sql 1 "CREATE DATABASE t; CREATE TABLE t.b (id INT PRIMARY KEY, n INT, b LONGBLOB); INSERT INTO t.b VALUES (1, 0, REPEAT('x', 1000000))"
keys=$LS_WORK/keys
must eval "echo '1;$(openssl rand -hex 32)' >$keys && chmod 600 $keys && server_owns $keys"

write() { sql 1 "$(for _ in $(seq "$1"); do echo 'UPDATE t.b SET n = n + 1;'; done)"; }
log_sum() { cat "$(node_dir 2)"/data/lockstep-0*.log | md5sum; }
uses_keys() { [ "$(status 2 lockstep_log_keys)" = "$1" ]; }
set_option() { sql 2 "SET GLOBAL wsrep_provider_options='$1'"; }
# restart WHAT [ARG]: node2 misses a write, and returns with its log.
restart() {
    local what=$1
    shift
    must node_stop 2
    must write 1
    log_mark 2
    must node_start 2 "$@"
    expect "$what" came_back_by_ist 2
    expect "as the member that it was" eval "! log_adds 2 'Not using the write-set log'"
    expect "with all rows" tables_equal "1 2" t.b
}

must write 20
restart "this release opens the last one's log"
must write 20
restart "and the last release opens this one's" "$old"

must sed -i "s#^wsrep-provider-options=\"#&log.key_file=$keys;#" "$(node_dir 2)/my.cnf"
restart "encryption starts on an existing log"
expect "which then has both kinds of segments" wait_until 30 uses_keys none,1
must node_stop 2
before=$(log_sum)
must cp "$(node_dir 2)/my.cnf" "$LS_WORK/with-key.cnf"
must sed -i "s#log.key_file=$keys;##" "$(node_dir 2)/my.cnf"
log_mark 2
node_launch 2 "$old"
expect "the last release refuses that log" ends_within 60 2
expect "for its format" log_adds 2 "written in format 3"
node_kill 2
expect_same "and leaves it as it was" "$before" "$(log_sum)"

must cp "$LS_WORK/with-key.cnf" "$(node_dir 2)/my.cnf"
must node_start 2
must set_option "log.encrypt=no;log.retention=PT0S"
is_clear() { sql 1 "INSERT INTO t.b (id) SELECT MAX(id) + 1 FROM t.b" && uses_keys none; }
expect "without encryption the encrypted segments expire" wait_until 200 is_clear
must sed -i "s#log.key_file=$keys;##" "$(node_dir 2)/my.cnf"
restart "then the last release opens the log again" "$old"
