# shellcheck shell=bash
# With an encrypted log, a node writes a large write-set of long statements to its binary log, as those of a dump are.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/large.sh
. "$(dirname "$0")/lib/large.sh"
test_begin
NODE_CNF="log-bin=bin
log-slave-updates"
must with_log_key
must cluster_start 2
must large_table 1

long_statements() {
    local id
    echo "BEGIN;"
    for id in $(seq 12); do printf "INSERT INTO t.w VALUES (1, %s, LEFT('%01000000d', 60000));\n" "$id" 0; done
    echo "COMMIT;"
}
must client 1 < <(long_statements)
expect "the other node applies it" tables_equal "1 2" t.w
expect "  at the first attempt" eval "! log_says 2 'It is applied again'"
logged() { mariadb-binlog --no-defaults --verify-binlog-checksum --verbose "$(node_dir 2)"/data/bin.0????? | grep -c "$1"; }
expect_same "its binary log has each row" 12 "$(logged '^### INSERT INTO .t.\..w.')"
expect_same "  and the beginning of each statement" 12 "$(logged '^#Q> .*0\.\.\.$')"
