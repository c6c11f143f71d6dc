# The hook redo-write runs only on a build that was checked, and redo.hook=no turns it off. Without it, status has only a note.
# shellcheck shell=bash source=test/cluster/server/test_server.sh
. "$(dirname "$0")/server/test_server.sh"
profile_without compression "its plugin loads only into its own release"
profile_without encryption "the test reads the redo log"
NODE_CNF="innodb-flush-log-at-trx-commit=3
innodb-log-write-ahead-size=4096"
test_server_begin
IFS=.- read -r major minor patch _ < <(mariadbd --version | sed 's/.* Ver //')
series=$((major * 10000 + minor * 100))
must server_with release $((series + patch)) $((series + 99))
must with_plugin
must cluster_start 1
must sql 1 "CREATE DATABASE t; CREATE TABLE t.b (id SERIAL, b BLOB)"

# Prints "cleared" if, after large commits, some small one leaves only zeros at the end of its block, and otherwise "stale".
buffer() {
    local end
    sql 1 "$(printf "INSERT INTO t.b (b) VALUES (REPEAT('x', 30000)); %.0s" {1..6})"
    for _ in {1..8}; do
        sql 1 "INSERT INTO t.b VALUES ()"
        end=$((12288 + $(status 1 innodb_lsn_flushed) - $(od -An -j8 -N8 -tu8 --endian=big "$(node_dir 1)/data/ib_logfile0") - 1))
        ! cmp -s -n 64 -i $((end / 4096 * 4096 + 4032)):0 "$(node_dir 1)/data/ib_logfile0" /dev/zero || { echo cleared && return; }
    done
    echo stale
}
has_note() {
    ctl 1 status --json >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err"
    ctl_json "[(p['level'], '$1' in p['detail']) for p in j['problems'] if p['code'].startswith('server-')] == [('note', True)]"
}
restart_unknown() { node_stop 1 && PATH=$unpacked/usr/sbin:$PATH node_start 1 --wsrep-new-cluster; }

expect_same "a released build has the hook" cleared "$(buffer)"
must restart_unknown
expect_same "an unknown build has not" stale "$(buffer)"
expect "which is a note that names the way" has_note "test-server"
must tests 0 "$unpacked" --only=redo --only=durability
must restart_unknown
expect_same "after test-server it has, and the note is gone" "cleared." "$(buffer).$(status 1 lockstep_server_notes)"

must "$LS_ROOT/test/cluster/programs/other_server.py" "$PROVIDER" "$LS_WORK/without.so" feign ls_hook_redo_write
must tests 1 "$unpacked" --only=redo --wait=5s --provider="$LS_WORK/without.so"
must restart_unknown
expect_same "a failed check takes it away again" stale "$(buffer)"

must node_stop 1
NODE_OPTIONS="redo.hook=no;" must node_configure 1
must node_start 1 --wsrep-new-cluster
expect_same "the option turns it off" stale "$(buffer)"
expect "which is a note too" has_note "redo.hook=no"
