# After a crash, a node logs no transaction twice although files of its binary log were removed or have expired. If nothing is left
# that could tell, it starts and says so.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/binlog.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
needs_patches "binary log that is ahead of InnoDB"
test_begin
NODE_CNF="$BINLOG_CNF
sync-binlog=1
expire-logs-days=2
innodb-flush-log-at-trx-commit=1
innodb-stats-auto-recalc=OFF"
must with_plugin
must cluster_start 1
must keys_table 1 t.k
data=$(node_dir 1)/data
rotate() { sql 1 "FLUSH BINARY LOGS; FLUSH BINARY LOGS; FLUSH BINARY LOGS"; }
links() { find "$data/" -name 'lockstep-*.link' -printf '%f\n'; }

# outage NAME COMMAND...: the command runs while the node is down. InnoDB's timer can come before the kill, so a round counts only
# if the database was `behind`. `logged` is then how many of that round's rows the remaining files have.
outage() {
    local name=$1 round seqno
    shift
    for round in {1..6}; do
        must rotate
        seqno=$(($(status 1 wsrep_last_committed) + 20))
        crash_after_rows 1 "$name-$round-"
        must "$@"
        behind=$((seqno - $(node_recovered_position 1 | sed 's/.*://')))
        log_mark 1
        must node_start 1 "${settings[@]}"
        ((behind == 0)) || break
    done
    expect "$name: the database was behind, in round $round" test "$behind" -gt 0
    expect_same "$name: the table has each row" 20 "$(sql 1 "SELECT COUNT(*) FROM t.k WHERE k LIKE '$name-$round-%'")"
    must sql 1 "INSERT INTO t.k VALUES ('after-$name')"
    expect "$name: the next commit is logged" grep -q "^after-$name " <(binlog_rows 1)
    logged=$(binlog_rows 1 | grep -c "^$name-$round-")
}
remove_old() { find "$data/" -name 'bin.[0-9]*' | sort | head -n -2 | xargs rm; }
lose_all() { days_pass 1 && rm -f "$data"/lockstep-*.link; }

settings=()
outage expired days_pass 1
expect_same "expired: no row is logged again" 0 "$logged"
outage unlinked lose_all
expect_same "unlinked: the GTIDs show what was logged" 0 "$logged"
expect "neither needs a check of the replicas" replicas_are_sound 1

settings=(--wsrep-gtid-mode=OFF)
must node_stop 1
expect_silent "a clean stop leaves no link" links
must node_start 1 "${settings[@]}"
outage removed remove_old
expect_same "removed: each row is logged once" 20 "$logged"
outage local days_pass 1
expect_same "without wsrep_gtid_mode, no row is logged again" 0 "$logged"
expect "and the replicas need no check" replicas_are_sound 1

must rotate
has_current_link() { [ "$(links)" = "lockstep-bin-$(sql 1 "SHOW MASTER STATUS" | sed 's/^bin\.0*\([0-9]*\).*/\1/').link" ]; }
expect "an idle node holds no former file" wait_until 10 has_current_link

outage unknown lose_all
expect_same "unknown: the rows are logged rather than left out" "$behind" "$logged"
must node_stop 1
must node_start 1 "${settings[@]}"
expect "status warns, also after a restart" ctl_exits 1 1 status
expect "  of the replicas" ctl_said "needs a check of its asynchronous replicas"
expect "  and names the cause" ctl_said "purged or removed"
expect "its advice ends the report" end_report 1
