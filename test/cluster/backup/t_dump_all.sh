# A dump of all databases gives each node the rows that it gives a single server, also a second time.
# One that was taken from a node leaves the cluster's own tables alone.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/backup/dumps.sh"
[ "${PATCHES:-}" != no ] || test_skip "a node without patches refuses the mysql schema"
profile_without schema "the single server lacks that database"
test_begin
must with_plugin
must cluster_start 2
SINGLE=3
must node_prepare $SINGLE
node_launch $SINGLE --wsrep-on=OFF --wsrep-provider=none
must wait_until 60 sql $SINGLE "DO 0" 2>/dev/null
# The server ignores this account under skip_name_resolve, and mariadb-dump stumbles over it.
must sql $SINGLE "DROP USER IF EXISTS root@'$(sql $SINGLE "SELECT @@hostname")'"
must sql $SINGLE "$DUMP_DATA" >/dev/null
must client $SINGLE mysql < <(dump_time_zones)

dump() { mariadb-dump --no-defaults --user=root --socket="$(node_dir "$1")/sock" "${@:2}" >"$LS_WORK/dump.sql"; }
load() { client "$1" "${@:2}" <"$LS_WORK/dump.sql" >/dev/null; }
rows() { sql "$1" "SET wsrep_sync_wait = 15; DO (SELECT 1 FROM mysql.db LIMIT 1); $DUMP_ROWS"; }
has_rows_of_single() { rows $SINGLE >"$LS_WORK/wanted" && diff "$LS_WORK/wanted" <(rows 1) && diff "$LS_WORK/wanted" <(rows 2); }
# loads NODE OPTION...: dumps that server, and loads the dump into the cluster and into the single server.
loads() {
    must dump "$@"
    expect "the dump of server $1 with ${*:2} loads" load 1
    # A single server refuses the rows of a locked table whose default draws from a sequence.
    must client $SINGLE < <(sed '/^LOCK TABLES/d' "$LS_WORK/dump.sql") >/dev/null
    expect "  and gives the rows of a single server" has_rows_of_single
}
own() { sql "$1" "CHECKSUM TABLE mysql.wsrep_cluster, mysql.wsrep_cluster_members, mysql.wsrep_allowlist, mysql.lockstep_settings"; }

log_mark 1 2
loads $SINGLE --all-databases
loads $SINGLE --all-databases --routines --events --single-transaction --add-drop-database --flush-privileges
expect_same "the accounts work on another node" "$CLERK_GETS" "$(client 2 --user=clerk --password=secret -Ne "$CLERK_ASKS" | xargs)"
must sql 1 "TRUNCATE mysql.time_zone_transition; TRUNCATE mysql.column_stats"
loads $SINGLE --system=timezones,stats

must ctl_exits 0 1 set max_connections=77
must dump 2 --all-databases --routines --events --add-drop-database --flush-privileges
must ctl_exits 0 1 set max_connections=88
before=$(own 1)
expect "a node's dump loads" load 1
expect "  with the same rows" has_rows_of_single
expect_same "  and the cluster keeps its own tables" "$before$before" "$(own 1)$(own 2)"
expect "  as the log says" log_adds 1 "keeps its own mysql.wsrep_cluster, so"
must dump 2 --system=all --insert-ignore
expect "so does its dump with --system=all" load 1

must sql 1 "CREATE PROCEDURE shop.tidy() DROP VIEW IF EXISTS mysql.lockstep_admin_login;
    CREATE VIEW mysql.lockstep_admin_login AS SELECT 1; SET unique_checks = 0; CALL shop.tidy()"
expect "a stored program's statement is no dump's, and runs on all nodes" wait_until 30 test ! -e "$(node_dir 2)/data/mysql/lockstep_admin_login.frm"
expect "outside a dump, the schema cannot be dropped" grep -q "^ERROR 1180" <<<"$(sql 1 "DROP DATABASE IF EXISTS mysql" 2>&1)"
expect "verify finds the nodes equal" ctl_exits 0 1 verify
expect "no node has needed an SST" came_back_by_ist 1 2
