# shellcheck shell=bash
# The oracle for a node's binary log: the rows of t.k. The server reads the files, because they may be encrypted.

# shellcheck disable=SC2034 # for the tests
BINLOG_CNF="log-bin=bin
log-slave-updates
server-id=1
wsrep-gtid-mode=ON
wsrep-gtid-domain-id=7
gtid-strict-mode=ON
wsrep-slave-threads=4"

# flush_rarely NODE...: from now on InnoDB syncs nothing by itself. Not before an SST: a donor's FLUSH BINARY LOGS waits for that timer.
flush_rarely() {
    local i
    for i in "$@"; do
        printf '[mariadbd]\ninnodb-flush-log-at-timeout=2700\n' >>"$(node_dir "$i")/my.cnf"
        sql "$i" "SET GLOBAL innodb_flush_log_at_timeout = 2700" || return 1
    done
}

# binlog_rows NODE: "key GTID" for each row of t.k that its binary log inserts, sorted.
binlog_rows() {
    local file
    for file in $(sql "$1" "SHOW BINARY LOGS" | cut -f 1); do
        mariadb-binlog --no-defaults --read-from-remote-server --verify-binlog-checksum --user=root --socket="$(node_dir "$1")/sock" --verbose "$file" 2>/dev/null
    done | awk -F "'" '/\tGTID [0-9]/ { gtid = $0; sub(/.*\tGTID /, "", gtid); sub(/ .*/, "", gtid) }
        ours && /^###   @1=/ { print $2, gtid }
        /^### (INSERT|UPDATE|DELETE)/ { ours = /INSERT INTO `t`.`k`/ }' | sort
}

# binlog_is_whole NODE: its binary log has each row of t.k exactly once, and no other.
binlog_is_whole() {
    sql "$1" "SET SESSION wsrep_sync_wait=15; SELECT k FROM t.k" | sort >"$LS_WORK/rows"
    binlog_rows "$1" >"$LS_WORK/logged$1"
    cut -d ' ' -f 1 "$LS_WORK/logged$1" | sort | diff "$LS_WORK/rows" - >"$LS_WORK/diff" && [ -s "$LS_WORK/rows" ] && return 0
    say "    node$1's binary log lacks $(grep -c '^<' "$LS_WORK/diff") rows, and has $(grep -c '^>' "$LS_WORK/diff") too many"
    return 1
}

# binlogs_are_right WHAT NODE...: tables and binary logs agree, and each row has the same GTID on all these nodes.
binlogs_are_right() {
    local what=$1 n
    shift
    expect "$what: the same rows everywhere" tables_equal "$*" t.k
    for n in "$@"; do
        expect "$what: node$n's binary log has each row once" binlog_is_whole "$n"
        [ "$n" = "$1" ] || expect "$what: under the GTID that it has on node$1" cmp "$LS_WORK/logged$1" "$LS_WORK/logged$n"
    done
}

# writers_start NAME COUNT NODE...: that many loads on each node. writers_stop ends them, and lists them in WRITERS.
writers_start() {
    local name=$1 count=$2 n i
    shift 2
    WRITERS=()
    for n in "$@"; do
        for i in $(seq "$count"); do
            WRITERS+=("$name${n}_$i")
            load_start "$name${n}_$i" "$n" t.k
        done
    done
    for name in "${WRITERS[@]}"; do load_grows "$name" || return 1; done
}

writers_stop() {
    local name
    for name in "${WRITERS[@]}"; do load_stop "$name"; done
}

writers_lost_nothing() {
    local name
    for name in "${WRITERS[@]}"; do nothing_lost "$name" "$1" t.k || return 1; done
}

# binlog_xids NODE: those of its current file, one on each line.
binlog_xids() { sql "$1" "SHOW BINLOG EVENTS IN '$(sql "$1" "SHOW MASTER STATUS" | cut -f 1)'" | sed -n 's/.*xid=\([0-9]*\).*/\1/p'; }

# follower_start NODE SOURCE: a plain server that replicates t.k by file and offset. That table must be empty so far.
follower_start() {
    local file offset
    sql "$2" "CREATE USER replica; GRANT REPLICATION SLAVE ON *.* TO replica" && node_prepare "$1" || return 1
    node_launch "$1" --wsrep-on=OFF --wsrep-provider=none --skip-log-bin --server-id=44 --replicate-do-table=t.k
    wait_until 60 sql "$1" "DO 0" 2>/dev/null && keys_table "$1" t.k || return 1
    read -r file offset _ < <(sql "$2" "SHOW MASTER STATUS")
    sql "$1" "CHANGE MASTER TO MASTER_HOST='$(node_host "$2")', MASTER_PORT=$(node_port "$2"), MASTER_USER='replica', MASTER_USE_GTID=no,
        MASTER_LOG_FILE='$file', MASTER_LOG_POS=$offset, MASTER_CONNECT_RETRY=1, MASTER_SSL=0, MASTER_SSL_VERIFY_SERVER_CERT=0; START SLAVE"
}

# follower_is_equal NODE SOURCE
follower_is_equal() { [ "$(sql "$1" "SELECT k FROM t.k ORDER BY k")" = "$(sql "$2" "SELECT k FROM t.k ORDER BY k")" ]; }

# crash_after_rows NODE NAME: inserts 20 rows, and kills the server as soon as it has answered. InnoDB has rarely written them by then.
crash_after_rows() {
    { seq -f "INSERT INTO t.k VALUES ('$2%g');" 20 && echo "system kill -9 $(node_pid "$1")"; } | client "$1"
    node_kill "$1"
}

# days_pass NODE: its next start with expire_logs_days=2 purges every file of its binary log.
days_pass() { find "$(node_dir "$1")/data/" -name 'bin.[0-9]*' -exec touch -d '3 days ago' {} +; }

# replicas_are_sound NODE: it does not report that they must be checked. It needs the status plugin.
replicas_are_sound() {
    local report
    report=$(status "$1" lockstep_check_replicas) && [ -n "$(status "$1" lockstep_single_sync)" ] && [ -z "$report" ] && return 0
    say "    $report"
    return 1
}

# end_report NODE: removes the file that the report names.
end_report() { rm "$(status "$1" lockstep_check_replicas | sed -n 's/.* Then remove //p')" && wait_until 10 replicas_are_sound "$1" >/dev/null; }

# tc_log_entries NODE: how many Xids its tc.log has, which takes the binary log's place in a commit. The server removes them by the hundreds.
tc_log_entries() { od -A n -v -t u8 -w8 -j 8 "$(node_dir "$1")/data/tc.log" | awk '$1 != 0 { n++ } END { if (NR) print n + 0 }'; }
