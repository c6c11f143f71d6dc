# At innodb_flush_log_at_trx_commit=1, the logs' sync replaces InnoDB's, on the origin and on the appliers. No node shows a row
# before that sync. InnoDB's sync stays wherever the logs cannot stand in for it.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/early.sh
. "$(dirname "$0")/lib/early.sh"
NODE_CNF="innodb-flush-log-at-trx-commit=1
${MORE_CNF:-}"
needs_patches "single sync"
test_begin
must hold_prepare
must cluster_start 3
must keys_table 1 t.k
must keys_table 1 t.own

insert="INSERT INTO t.k VALUES (UUID())"
# syncs_of NODE STATEMENT: InnoDB's syncs there while node1 runs it 40 times, less those for a late node.
syncs() { echo $(($(status "$1" Innodb_data_fsyncs) - $(status "$1" lockstep_managed_syncs))); }
syncs_of() {
    local before
    before=$(syncs "$1")
    for _ in {1..40}; do echo "$2;"; done | client 1 && echo $(($(syncs "$1") - before))
}
is_spared() { [ "$(syncs_of "$@")" -lt 10 ]; }
is_kept() { [ "$(syncs_of 1 "$1")" -ge 35 ]; }

expect_same "the node says that it syncs once" ON "$(status 1 lockstep_single_sync)"
expect "a statement does without InnoDB's sync" wait_until 10 is_spared 1 "$insert"
expect "so does a transaction" wait_until 10 is_spared 1 "BEGIN; $insert; $insert; COMMIT"
expect "and an applier" wait_until 10 is_spared 2 "$insert"
expect "a write that is not replicated keeps it" is_kept "SET wsrep_on=OFF; INSERT INTO t.own VALUES (UUID())"
stream_is_kept() { [ "$(syncs_of 1 "SET wsrep_trx_fragment_size=1; $insert")" -ge 70 ]; }
expect "so do a stream's fragment and its commit" stream_is_kept
for setting in innodb_flush_log_at_trx_commit=3 innodb_flush_log_at_timeout=5 "wsrep_provider_options='log.sync=none'"; do
    must sql 1 "SET GLOBAL $setting"
    expect "so does $setting" is_kept "$insert"
    must sql 1 "SET GLOBAL innodb_flush_log_at_trx_commit=1, innodb_flush_log_at_timeout=1, wsrep_provider_options='log.sync=majority'"
    expect "  until it is taken back" wait_until 10 is_spared 1 "$insert"
done

falls_back() {
    local before
    before=$(status 1 lockstep_managed_syncs)
    sql 1 "$insert; $insert; $insert" && [ "$(status 1 lockstep_managed_syncs)" = $((before + 3)) ]
}
for i in 1 3; do
    hold "$i"
    expect "while the log of node$i is not synced, InnoDB is" falls_back
    let_go
done

values_seen() { yes "SELECT @@innodb_flush_log_at_trx_commit;" | head -n 3000 | client 1 --skip-column-names | sort -u | xargs; }
must sql 1 "SET GLOBAL innodb_flush_log_at_trx_commit=0"
hold 3
load_start late 1 t.k
must load_grows late
expect_same "such syncs do not show in a setting of 0" 0 "$(values_seen)"
load_stop late
let_go
must sql 1 "SET GLOBAL innodb_flush_log_at_trx_commit=DEFAULT"
expect_same "which can be set to its default" "1 ON" "$(sql 1 "SELECT @@innodb_flush_log_at_trx_commit") $(status 1 lockstep_single_sync)"

is_shown() { has_row 1 held || has_row 2 held || has_row 3 held; }
stays_hidden() { ! wait_until 1 is_shown; }
hold 2 3
sql 1 "INSERT INTO t.k VALUES ('held')" &
writer=$!
expect "no node shows a row that a quorum has not synced" stays_hidden
let_go
expect "its client then gets the OK" wait "$writer"
expect "all nodes have the same rows" tables_equal "1 2 3" t.k
