# shellcheck shell=bash
# The write-set log between this release and the last: each opens the other's,
# also once it is encrypted.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
profile_without log_key "the test sets the option itself"
without_read_wait
test_begin
must "$LS_ROOT/scripts/build-release" a5b87ebf
must install -m 644 "$LS_ROOT/build/releases/a5b87ebf/liblockstep.so" "$LS_WORK/old.so"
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
restart "which the last release opens too" "$old"
restart "and this one again"
must set_option "log.encrypt=no;log.retention=PT0S"
is_clear() { sql 1 "INSERT INTO t.b (id) SELECT MAX(id) + 1 FROM t.b" && uses_keys none; }
expect "without encryption the encrypted segments expire" wait_until 200 is_clear
must sed -i "s#log.key_file=$keys;##" "$(node_dir 2)/my.cnf"
restart "then the log opens without the key"
