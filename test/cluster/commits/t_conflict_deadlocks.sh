# `conflicts` explains the deadlocks within one node, with accounts and statements, and without literals. The hottest table has
# its name, however many came before.
# shellcheck source=test/cluster/lib/rows.sh
. "$(dirname "$0")/lib/rows.sh"
. "$(dirname "$0")/lib/ctl.sh"
test_begin
must with_plugin
must cluster_prepare 2
must node_start 1 --wsrep-new-cluster "--lockstep-health-port=$(node_health_port 1)" --lockstep-health-listen=127.0.0.1
must node_start 2
must sql 1 "CREATE DATABASE shop; CREATE USER plain@localhost$IDENTIFIED;
    CREATE TABLE shop.hot (id INT PRIMARY KEY, v TEXT); INSERT INTO shop.hot VALUES (1, ''), (2, ''), (3, '')"
for i in $(seq 22); do echo "CREATE TABLE shop.t$i (id INT PRIMARY KEY, v TEXT); INSERT INTO shop.t$i VALUES (1, '');"; done | must client 1
for name in heavy light; do must session_open $name 1; done
must session_open far 2
heavy=$(session heavy "SELECT CONNECTION_ID()") light=$(session light "SELECT CONNECTION_ID()")

waits() { [ "$(sql 1 "SHOW GLOBAL STATUS LIKE 'Innodb_row_lock_current_waits'" | cut -f2)" = 1 ]; }
# deadlock [FIRST]: InnoDB rolls back the transaction that has changed fewer rows.
deadlock() {
    session heavy "BEGIN; UPDATE shop.hot SET v = UUID() WHERE id IN (1, 3)"
    session light "BEGIN; ${1:-UPDATE shop.hot SET v = UUID() WHERE id = 2}" >/dev/null
    session_send heavy "UPDATE shop.hot SET v = 'marker-won' WHERE id = 2"
    wait_until 60 waits || return 1
    session light "DELETE FROM shop.hot WHERE id = 1 AND v <> 'marker-lost'" | grep -q '^ERROR 1213' || return 1
    session_answer heavy
    session heavy ROLLBACK
}

for i in $(seq 22); do
    session light "BEGIN; UPDATE shop.t$i SET v = 'marker-lost'"
    session far "UPDATE shop.t$i SET v = 'marker-won'"
    must sql 1 "DO (SELECT 1 FROM shop.t$i)"
    must grep -q '^ERROR 1213' <<<"$(session light COMMIT)"
done
must ctl_exits 0 1 conflicts --json
expect "a BF abort has both accounts, and the winner's statement" ctl_json "[j['latest'][0].get(k) for k in
    ('kind', 'loser_account', 'winner_account', 'winner_statement')] ==
    ['bf_abort', 'root@localhost', 'root@localhost', 'UPDATE shop.t22 SET v = ?']"

for _ in 1 2 3 4; do must deadlock; done
must deadlock "SELECT * FROM shop.hot WHERE id = 2 FOR UPDATE"
session light "BEGIN; INSERT INTO shop.hot VALUES (9, ''); ROLLBACK; INSERT INTO shop.hot VALUES (1, '')" >/dev/null
must ctl_exits 0 1 conflicts --json
expect "five deadlocks are counted, and no other rollback" ctl_json "(j['total'], j['deadlocks'], j['unlisted_deadlocks']) == (27, 5, 0)"
expect "their table is the hottest, after 22 others" ctl_json "j['tables'][0] == {'table': 'shop.hot', 'count': 5}"
expect "with index and connections" ctl_json "[j['latest'][0][k] for k in ('kind', 'index', 'loser_connection', 'winner_connection')] ==
    ['deadlock', 'PRIMARY', $light, $heavy]"
expect "no literal is in the JSON" eval "! grep marker '$LS_WORK/ctl.out'"
must ctl_exits 0 1 conflicts
expect "the statements are grouped" ctl_said '^5 x deadlock on shop.hot$'
expect "  the loser's" ctl_said 'lost +root@localhost: DELETE FROM shop.hot WHERE id = \? AND v <> \?$'
expect "  the winner's" ctl_said 'won +root@localhost: UPDATE shop.hot SET v = \? WHERE id = \?$'
health_get 1 /metrics >"$LS_WORK/metrics"
expect "the metrics count them" grep -qx 'lockstep_deadlocks_total 5' "$LS_WORK/metrics"
expect "  also by table" grep -qxF 'lockstep_conflicts_total{table="shop.hot"} 5' "$LS_WORK/metrics"
rows_of 1 conflict --user=plain >"$LS_WORK/seen"
expect "another tenant sees no table, account or statement" eval "grep -q deadlock '$LS_WORK/seen' && ! grep -E 'shop|root|UPDATE' '$LS_WORK/seen'"

for _ in $(seq 25); do must deadlock; done
expect "deadlocks beyond those that InnoDB is asked about count for their table" \
    json_holds "last['shop.hot'] == 30" <<<"$(status 1 lockstep_conflict_table)"
