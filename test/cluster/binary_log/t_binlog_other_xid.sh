# If the binary log has an Xid event of an unknown format, InnoDB syncs each commit. A longer event of the live file is given the
# type of an Xid, because no released server writes another format.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/binlog.sh"
profile_without encryption "the test changes a byte of the binary log"
test_begin
NODE_CNF="$BINLOG_CNF
sync-binlog=1
innodb-flush-log-at-trx-commit=1"
must with_plugin
must cluster_start 1
must keys_table 1 t.k
expect_same "a known server syncs once" ON "$(status 1 lockstep_single_sync)"

file=$(sql 1 "SHOW MASTER STATUS" | cut -f 1)
type_at=$(($(sql 1 "SHOW BINLOG EVENTS IN '$file'" | awk -F '\t' '$3 == "Query" { at = $2 } END { print at }') + 4))
set_type() { printf '%b' "$1" | dd of="$(node_dir 1)/data/$file" bs=1 seek="$type_at" conv=notrunc status=none; }
must set_type '\x10'
must sql 1 "INSERT INTO t.k VALUES ('first')"
must set_type '\x02'
expect "the first commit shows the format" log_says 1 "Xid events of an unknown format"
expect_same "the single sync is off" OFF "$(status 1 lockstep_single_sync)"
syncs=$(status 1 Innodb_data_fsyncs)
must eval "seq -f \"INSERT INTO t.k VALUES ('a%g');\" 30 | client 1"
expect "InnoDB syncs each commit" test $(($(status 1 Innodb_data_fsyncs) - syncs)) -ge 30

must sql 1 "SET GLOBAL innodb_flush_log_at_trx_commit = 0"
is_syncing() { [ "$(sql 1 "SELECT @@innodb_flush_log_at_trx_commit")" = 1 ]; }
expect "and goes on doing so" wait_until 10 is_syncing
crash_after_rows 1 b
must node_start 1
expect "each row is logged once after a crash" binlog_is_whole 1
