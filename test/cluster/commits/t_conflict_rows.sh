# shellcheck shell=bash
# BF aborts and certification failures can be read on the loser's node: table, index, key, and who won. Keys need a
# privilege, and stay out of SHOW STATUS and the health port. Then the events, and DDL that holds the cluster.
# shellcheck source=test/cluster/lib/rows.sh
. "$(dirname "$0")/lib/rows.sh"
test_begin
must with_plugin
must cluster_prepare 2
must node_start 1 --wsrep-new-cluster
must node_start 2 "--lockstep-health-port=$(node_health_port 2)" --lockstep-health-listen=127.0.0.1
must health_start 1
must client 1 <"$LS_ROOT/plugin/status/views.sql"
must keys_table 1 t.k
must sql 1 "CREATE TABLE t.c (id INT PRIMARY KEY, n INT); INSERT INTO t.c VALUES (1, 0), (7654321, 0);
    CREATE USER plain@localhost$IDENTIFIED; GRANT SELECT ON lockstep.* TO plain@localhost"
must sql 2 "SET GLOBAL wsrep_provider_options='cert.log_conflicts=yes'"
must session_open winner 1
must session_open loser 2
must session_open other 2
for name in winner loser other; do session $name "SET NAMES utf8mb4; SET wsrep_sync_wait=15, time_zone='+00:00'"; done
winner_id=$(session winner "SELECT CONNECTION_ID()")
loser_id=$(session loser "SELECT CONNECTION_ID()")

# loses OPEN WINS: a transaction on node2 is open when the statement of node1 is applied there.
loses() {
    session loser "BEGIN; $1" >/dev/null
    session winner "$2"
    session other "SELECT 1" >/dev/null
    session loser COMMIT | grep -q '^ERROR 1213'
}
latest() { session other "SELECT CONCAT_WS('|', $1) FROM lockstep.conflicts ORDER BY id DESC LIMIT 1"; }

update="UPDATE t.c SET n = n + 1 WHERE id = 7654321"
for _ in $(seq 20); do must loses "UPDATE t.c SET n = 5 WHERE id = 1; $update" "$update"; done
expect_same "20 BF aborts are counted" '{"t.c":20}' "$(status 2 lockstep_conflict_table)"
expect_same "with table, index, key, nodes, connections and seqno" \
    "20|bf_abort|t|c|PRIMARY|7654321|b1cb7400|node2|$loser_id|node1|$winner_id|$(status 1 wsrep_last_committed)|0|1" \
    "$(latest "id, kind, table_schema, table_name, index_name, key_value, key_hex, loser_node, loser_connection, loser_seqno,
        winner_node, winner_connection, winner_seqno, winner_ddl, ABS(TIMESTAMPDIFF(MINUTE, time, NOW())) < 10")"
expect_same "the log has the same" "a BF abort, table t.c, index PRIMARY, key 7654321, losing node node2, \
connection $loser_id, winning node node1, connection $winner_id, seqno $(status 1 wsrep_last_committed)" \
    "$(sed -n 's/.*Conflict: a local transaction was rolled back by //p' "$(node_log 2)" | tail -n 1)"
expect_same "the winner's node has lost nothing" '{}' "$(status 1 lockstep_conflict_table)"

# The applier waits for another table, so the winner has not taken the row when the loser commits.
session loser "BEGIN; $update"
session other "LOCK TABLES t.k WRITE"
session winner "BEGIN; INSERT INTO t.k VALUES ('gate'); $update; COMMIT"
won=$(status 1 wsrep_last_committed)
session_send loser COMMIT
# shellcheck disable=SC2016 # evaluated for each attempt
must wait_until 60 eval '[ "$(status 2 wsrep_local_cert_failures)" = 1 ]'
session other "UNLOCK TABLES"
expect "certification fails the loser" grep -q '^ERROR 1213' <<<"$(session_answer loser)"
expect_same "and that is one row" "21|certification|c|PRIMARY|7654321|$loser_id|$((won + 1))|node1|$winner_id|$won" \
    "$(latest "id, kind, table_name, index_name, key_value, loser_connection, loser_seqno, winner_node, winner_connection,
        winner_seqno")"

expect "without PROCESS the rows have no keys" json_holds \
    "len(rows) == 21 and all(r['key_hidden'] and not {'key', 'key_hex'} & set(r) for r in rows)" < <(rows_of 2 conflict --user=plain)
expect_same "nor has the view" $'21\t0' "$(client 2 --user=plain -NBe "SELECT COUNT(*), COUNT(key_value) FROM lockstep.conflicts")"
expect_same "such a reader is no denied access" 0 "$(status 2 Access_denied_errors)"
must sql 2 "GRANT PROCESS ON *.* TO plain@localhost"
expect_same "PROCESS is enough" 21 "$(client 2 --user=plain -NBe "SELECT COUNT(key_value) FROM lockstep.conflicts")"
expect_health "/health has the counts" 2 "last['conflicts'] == {'t.c': 21} and last['bf_aborts'] >= 20"
{
    sql 2 "SHOW STATUS; SHOW GLOBAL STATUS; SELECT * FROM information_schema.GLOBAL_STATUS"
    health_get 2 /health
    health_get 2 /metrics
} >"$LS_WORK/public"
expect "so have the metrics" grep -qF 'lockstep_conflicts_total{table="t.c"} 21' "$LS_WORK/public"
expect "no key is in the status or on the health port" eval "! grep -iE 'conflict_row|key_hex|b1cb7400' '$LS_WORK/public'"

must loses "SELECT * FROM t.c WHERE id = 1 FOR UPDATE" "UPDATE t.c SET n = 6 WHERE id = 1"
expect_same "a loser that had only locked the row" "22|c|$loser_id|node1" "$(latest "id, table_name, loser_connection, winner_node")"
must loses "SELECT * FROM t.c" "TRUNCATE t.c"
expect_same "one that had only read a table that DDL needs" "c|1" "$(latest "table_name, index_name, winner_ddl")"
must loses "INSERT INTO t.k VALUES ('x'); INSERT INTO t.c VALUES (2, 0)" "ALTER TABLE t.c COMMENT 'x'"
expect_same "one that had written it" "c|1" "$(latest "table_name, index_name, winner_ddl")"
session loser "BEGIN; INSERT INTO t.c VALUES (2, 0)"
session other "ALTER TABLE t.c COMMENT 'y'"
session loser COMMIT >/dev/null
expect_same "one that lost to DDL of its own node" "25|c|node2|1" "$(latest "id, table_name, winner_node, winner_ddl")"
session loser "BEGIN; INSERT INTO t.c VALUES (2, 0); ROLLBACK"
expect_same "a rollback is no conflict" 25 "$(latest id)"

# decodes COLUMNS VALUES WANTED [WINNER'S VALUES]
tables=0
decodes() {
    local table="t.\`kö-$((tables += 1))\`"
    session winner "CREATE TABLE $table ($1)"
    must loses "INSERT INTO $table VALUES ($2)" "INSERT INTO $table VALUES (${4:-$2})"
    expect_same "$1" "kö-$tables|$3" "$(latest "table_name, index_name, key_value")"
}
decodes "a BIGINT UNSIGNED, b MEDIUMINT, c DECIMAL(14, 3), PRIMARY KEY (a, b, c)" "18446744073709551615, -5, -1234567890.05" \
    "PRIMARY|(18446744073709551615, -5, -1234567890.050)"
decodes "d DATE, t DATETIME(3), s TIMESTAMP, y YEAR, e ENUM('a', 'b'), PRIMARY KEY (d, t, s, y, e)" \
    "'2024-02-29', '2024-12-31 23:59:58.125', '2001-09-09 01:46:40', 2024, 'b'" \
    "PRIMARY|('2024-02-29', '2024-12-31 23:59:58.1250', FROM_UNIXTIME(1000000000), 2024, 'b')"
decodes "id INT PRIMARY KEY, mail VARCHAR(40) COLLATE utf8mb4_general_ci, n SMALLINT, UNIQUE by_mail (mail, n)" \
    "1, 'o''Hara@x', 3" "by_mail|('O''HARA@X', 3)" "2, 'O''hara@X', 3"
decodes "k VARCHAR(9) COLLATE utf8mb4_bin PRIMARY KEY" "'Köln €'" "PRIMARY|'Köln €'"
decodes "k CHAR(9) COLLATE latin1_swedish_ci, b BINARY(2), PRIMARY KEY (k, b)" "'ab', 0x00ff" "PRIMARY|('AB', 0x00ff)"
decodes "k VARCHAR(9) COLLATE utf8mb4_unicode_ci PRIMARY KEY" "'Zoë д 中'" "PRIMARY|'zoe Д 中'"
if [[ $(sql 1 "SELECT VERSION()") = 10.* ]]; then emoji=😀; else emoji='?'; fi # a limit of the view
decodes "k CHAR(9) COLLATE utf8mb4_unicode_520_ci PRIMARY KEY" "'a_1 😀'" "PRIMARY|'a_1 $emoji'"
decodes "k VARCHAR(9) COLLATE utf8mb4_swedish_ci PRIMARY KEY" "'a'" "PRIMARY|0x0e33"
if [[ $(sql 1 "SELECT VERSION()") = 10.* ]]; then wanted="'ALICE@EXAMPLE.COM'"; else wanted="'alice@example.com'"; fi
decodes "mail VARCHAR(40) CHARACTER SET utf8mb4 PRIMARY KEY" "'alice@example.com'" "PRIMARY|$wanted"
decodes "x ENUM('p', 'q'), e ENUM('', 'it''s', 'größer') CHARSET utf8mb4, s SET('a', 'b', 'c'), w ENUM('u', 'v') CHARSET utf16,
    PRIMARY KEY (e, s, w)" "'p', 'größer', 'a,c', 'v'" "PRIMARY|('größer', 'a,c', 2)"
decodes "n INT, k INET4, PRIMARY KEY (n, k)" "1, '65.66.67.68'" "PRIMARY|(1, 0x41424344)"
decodes "a VARBINARY(9), b VARBINARY(9), PRIMARY KEY (a, b)" "'a', 'b'" "PRIMARY|0x6162"
session winner "CREATE TABLE t.heap (a INT); INSERT INTO t.heap VALUES (1)"
must loses "DELETE FROM t.heap" "DELETE FROM t.heap"
expect_same "a table without an index has the row's digest" "heap|32" "$(latest "table_name, index_name, LENGTH(key_hex)")"
must loses "SET wsrep_trx_fragment_size=1; INSERT INTO t.c VALUES (3, 0); SET wsrep_trx_fragment_size=0" "ALTER TABLE t.c COMMENT 'z'"
expect_same "a streaming transaction" "c|1" "$(latest "table_name, winner_ddl")"

members_are() { [ "$(sql 2 "SELECT name, state, reachable, stale, drained, self FROM lockstep.members ORDER BY name")" = "$1" ]; }
expect "the view of the members" wait_until 60 members_are $'node1\tSynced\t1\t0\t0\t0\nnode2\tSynced\t1\t0\t0\t1'
has() { echo "any(r['kind'] == '$1' and __import__('re').search(r'$2', r['text']) for r in ${3:-rows})"; }
expect_rows "the join is in the events" 1 event "$(has view 'has 2 members; node2 joined') and $(has state 'node2 is Synced') and
    $(has transfer 'SST from node1 to node2 has begun') and $(has transfer 'is complete') and $(has leader 'node. is the leader')"

must sql 2 "SET GLOBAL wsrep_provider_options='gcs.fc_limit=2'"
session other "LOCK TABLES t.k READ"
load_start a 1 t.k
expect_rows "flow control, and who triggers it" 1 event "$(has flow_control 'pauses commits for node2: it applies too slowly$')"
load_stop a
session other "UNLOCK TABLES; SELECT 1" >/dev/null
must node_wait 2

# The statement runs until its table is unlocked.
must session_open lock 1
session lock "LOCK TABLES t.c READ"
session other "LOCK TABLES t.c READ"
session_send winner "ALTER TABLE t.c COMMENT 'hunter2'"
for i in 1 2; do
    expect_health "node$i shows long DDL with its table and duration" "$i" "last['long_ddl']['table'] == 't.c' and
        last['long_ddl']['statement'] == 'ALTER TABLE' and last['long_ddl']['seconds'] >= 3 and
        last['long_ddl']['node'] == 'node1' and 'lockstepctl alter' in last['long_ddl']['advice']"
done
expect "and as a metric" grep -qE '^lockstep_long_ddl_seconds [1-9]' <(health_get 2 /metrics)
{ health_get 1 /health && health_get 2 /health && sql 2 "SHOW STATUS LIKE 'lockstep%'"; } >"$LS_WORK/public"
session lock "UNLOCK TABLES"
session other "UNLOCK TABLES"
expect_silent "it succeeds" session_answer winner
for i in 1 2; do
    expect_health "node$i has its end in the events" "$i" \
        "last['long_ddl'] is None and $(has ddl '^ALTER TABLE on t.c .* blocked all commits for' "last['events']")"
    expect "and its log names the command" log_says "$i" 'Long DDL: ALTER TABLE on t.c .*lockstepctl alter'
    expect "but not the statement's text" eval "! log_says $i 'Long DDL.*hunter2'"
done
expect "nor do status and health port" eval "! grep hunter2 '$LS_WORK/public'"
expect_rows "flow control has ended" 1 event "$(has flow_control 'has ended')"
expect_same "the view of the events" 1 "$(sql 1 "SELECT COUNT(*) >= 2 FROM lockstep.events WHERE kind = 'ddl' AND text LIKE 'ALTER%'")"
