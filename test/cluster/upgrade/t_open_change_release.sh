# shellcheck shell=bash
# Release 0.8.0 alters a table on each node (rule 39). This release reads the finished changes from its log and its archive. It leaves a
# cluster with an open one, keeps its data, and does not start on the data of a node that was in one.
# shellcheck source=test/cluster/lib/upgrades.sh
. "$(dirname "$0")/lib/upgrades.sh"
# shellcheck source=test/cluster/lib/alter.sh
. "$(dirname "$0")/lib/alter.sh"
# shellcheck source=test/cluster/lib/backup.sh
. "$(dirname "$0")/lib/backup.sh"
# shellcheck source=test/cluster/upgrade/package.sh
. "$(dirname "$0")/upgrade/package.sh"
[ "${PATCHES:-}" != no ] || test_skip "without patches, 0.8.0 ends a change with a record that lacks its statement"
NODE_CNF=$(printf '%s\n' log-bin=bin log-slave-updates)
test_begin
cluster_of_release "$PREVIOUS"
must rows_table a 10
must sql 1 "CREATE TABLE t.parts (id INT PRIMARY KEY, n INT) PARTITION BY HASH (id) PARTITIONS 2; INSERT INTO t.parts VALUES (1, 1), (2, 2)"
# The command sends its first record to the member with the lowest UUID, so that one stays on the release.
read -r stays second third < <(for i in 1 2 3; do echo "$(status "$i" wsrep_gcomm_uuid) $i"; done | LC_ALL=C sort | cut -d ' ' -f 2 | xargs)
own_ctl=$(ctl_program)
ctl_program() { echo "$released/lockstepctl"; }
all_alike() { defined "$stays" "$1" "$2" && defined_alike "$1" 1 2 3 && tables_equal "1 2 3" "$1"; }
has_ended() { [ -z "$(status "$stays" wsrep_schema_change)" ]; }
has_left() { wait_until 60 log_adds "$1" "leaves the cluster: lockstepctl alter of Lockstep 0.8.0 has a schema change open"; }
must backs_up 0 "$stays"

say "  finished changes"
must node_stop "$third"
must alter_until "ddl.change.*made," 1 "$stays" t.parts "ADD INDEX by_n (n)" --method=online --connect-timeout=600s
must sql "$stays" "INSERT INTO t.parts VALUES (3, 3)"
must alter_signal CONT
must alter_ends 0
must ctl_exits 1 "$stays" alter t.a "MODIFY s INT"
must ctl_exits 0 "$stays" alter t.a "MODIFY n FLOAT, ADD at DATETIME(6) DEFAULT NOW(6)" --method=fenced
must sql "$stays" "INSERT INTO t.a (id, n) VALUES (100, 1.5)"
log_mark "$third"
must node_start "$third"
expect "a node that was down follows them by IST" came_back_by_ist "$third"
expect "  as statements" log_adds "$third" "Altering t.a, as the other nodes have done"
expect "  and has the index" all_alike t.parts by_n
expect "  and the new values" all_alike t.a 'n. float.*s. varchar'
logged() { for file in $(sql "$third" "SHOW BINARY LOGS" | cut -f 1); do sql "$third" "SHOW BINLOG EVENTS IN '$file'"; done | grep -c "$1"; }
expect_same "  and each statement once in its binary log" "1 1 0" "$(logged "INDEX by_n") $(logged "n FLOAT") $(logged "s INT")"

say "  a change that begins beside two upgraded nodes"
must node_stop "$second"
must node_start "$second"
must cluster_wait_size 3 1 2 3
log_mark 1 2 3
must alter_until "ddl.change.*start," 1 "$stays" t.a "MODIFY n DOUBLE" --method=fenced --connect-timeout=600s
for i in "$second" "$third"; do
    expect "node$i leaves" has_left "$i"
    expect "  and takes no write" eventually refused 1047 "$i" "UPDATE t.a SET n = 0"
done
expect "the node of 0.8.0 goes on" cluster_wait_size 1 "$stays"
must sql "$stays" "INSERT INTO t.parts VALUES (4, 4)"
node_kill "$third"
log_mark "$third"
must node_launch "$third"
expect "no upgraded node joins meanwhile" has_left "$third"
expect "  or is Synced" eval "! log_adds $third 'Shifting JOINED -> SYNCED'"
expect "the package refuses the machine of the change" exits_with 1 check_beside "$(node_pid "$stays")"
expect "  and says why" ctl_said "has an open schema change"
must alter_signal CONT
expect "the command of 0.8.0 makes its change" alter_ends 0
for i in "$second" "$third"; do
    node_kill "$i"
    log_mark "$i"
    must node_start "$i"
    expect "afterwards node$i returns by IST" came_back_by_ist "$i"
done
expect "  with the change" all_alike t.a 'n. double'
expect "  and the rows" all_alike t.parts by_n

say "  the archive"
must archive_all "$stays"
expect "log shows a change as DDL" exits_with 0 "$own_ctl" log --no-defaults --from "$LS_WORK/archive" --table t.parts --json
expect "  with its statement" ctl_said "ADD INDEX by_n"
CTL=$own_ctl expect "a restore crosses the changes" restores_to 0 4 --before $(($(status "$stays" wsrep_last_committed) + 1))
must node_start 4 --wsrep-new-cluster
contents() { ask "$1" "SHOW CREATE TABLE t.a; SHOW CREATE TABLE t.parts; SELECT * FROM t.a ORDER BY id; SELECT * FROM t.parts ORDER BY id"; }
expect_same "  to the cluster's tables" "$(contents "$stays")" "$(contents 4)"
node_kill 4

say "  a node that stopped in a change"
for i in "$second" "$third"; do must node_stop "$i"; done
must alter_until "ddl.change.*start," 1 "$stays" t.a "MODIFY n FLOAT" --method=fenced --connect-timeout=600s
node_kill "$stays"
must alter_signal KILL
must alter_ends 137
before=$(<"$(node_dir "$stays")/data/grastate.dat")
log_mark "$stays"
node_launch "$stays"
expect "this release refuses the start" ends_within 60 "$stays"
expect "  and names the way out" log_adds "$stays" "which this release cannot end. Start it with the release of Lockstep that it had"
node_kill "$stays"
expect_same "  and grastate.dat keeps its mark" "$before" "$(<"$(node_dir "$stays")/data/grastate.dat")"
must node_start "$stays" "$old"
expect "0.8.0 ends the change" wait_until 60 has_ended
must node_stop "$stays"
expect "then this release starts" node_start "$stays"
for i in "$second" "$third"; do # after a recovery they need an SST (rule 22)
    must rm "$(node_dir "$i")/data/grastate.dat"
    must node_start "$i"
done
expect "  with a table that takes writes" sql "$second" "UPDATE t.a SET n = n + 1"
expect "  on all nodes" all_alike t.a 'n. double'
