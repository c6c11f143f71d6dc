# A dump replaces a table with AUTO partitions, which an earlier release has created. A refusal after its DROP would leave none.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
test_begin
must with_plugin
must cluster_start 2
must sql 1 "CREATE DATABASE t"
table="(id INT PRIMARY KEY) WITH SYSTEM VERSIONING PARTITION BY SYSTEM_TIME LIMIT 100 AUTO"
for i in 1 2; do must sql $i "SET wsrep_on = OFF; CREATE TABLE t.past $table"; done
must run 1 "INSERT INTO past VALUES (1), (2)"
dump() { mariadb-dump --no-defaults --user=root --socket="$(node_dir 1)/sock" --skip-ssl "$@" >"$LS_WORK/dump.sql"; }
reloads() { client 1 t <"$LS_WORK/dump.sql" && [ "$(run 2 "SET wsrep_sync_wait = 15; SELECT COUNT(*) FROM past")" = 2 ]; }

must dump t past
expect "a dump replaces the table" reloads
must dump --add-drop-database --databases t
expect "  and its database" reloads
must ctl_exits 0 1 set cluster.other_engines=keep
keeps() { [ "$(status 1 lockstep_other_engines)" = keep ]; }
must wait_until 30 keeps
expect "  whatever cluster.other_engines is" reloads
expect "a dump adds no such table" is_refused 1 "SET unique_checks = 0; DROP TABLE IF EXISTS new; CREATE TABLE new $table" "Leave AUTO out"
expect "nor does another session" is_refused 1 "DROP TABLE past; CREATE TABLE past $table" "Leave AUTO out"
