# The provider keeps old records out of the end of InnoDB's redo log, and takes no new ones away: a server without it
# recovers every commit, also after the log has wrapped, or was reopened or resized under writers.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
NODE_CNF="innodb-flush-log-at-trx-commit=3
innodb-log-file-size=4M
innodb-log-buffer-size=2M"
needs_patches "workaround in the redo log"
test_begin
[ -n "$(sanitizer_preload)" ] || # the command starts servers without the sanitizer's runtime
    expect "only zeros follow the log's end" exits_with 0 env XDG_STATE_HOME="$LS_WORK" \
        "$(ctl_program)" test-server --provider="$PROVIDER" --only=redo
must cluster_start 1
must keys_table 1 t.k
must sql 1 "CREATE TABLE t.large (id SERIAL, b MEDIUMBLOB)"

# crash_after ROUND TEXT STATEMENT
crash_after() {
    local i
    say "$2"
    for i in 1 2 3; do load_start "$1$i" 1 t.k; done
    must load_grows "${1}1"
    must sql 1 "$3"
    for i in 1 2 3; do must load_grows "$1$i"; done
    node_kill 1
    for i in 1 2 3; do load_stop "$1$i"; done
    node_launch 1 --wsrep-on=OFF --wsrep-provider=none
    must wait_until 60 eval "sql 1 'DO 1' 2>/dev/null"
    for i in 1 2 3; do expect "InnoDB has the rows of client $i" nothing_lost "$1$i" 1 t.k; done
    expect_same "the tables are sound" "OK OK" "$(sql 1 "CHECK TABLE t.k, t.large" | cut -f 4 | xargs)"
    must node_stop 1
}

crash_after a "the log wraps" "INSERT INTO t.large (b) SELECT REPEAT('x', 100000) FROM t.seq_1_to_100"
must node_start 1 --innodb-log-file-buffering=ON
crash_after b "the log is reopened" "SET GLOBAL innodb_log_file_buffering = OFF"
must node_start 1 --innodb-log-write-ahead-size=4096 --innodb-use-native-aio=OFF
crash_after c "the log is resized" "SET GLOBAL innodb_log_file_size = 8388608; OPTIMIZE TABLE t.large"
