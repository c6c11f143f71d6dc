# restore --table brings system-versioned tables back with their history, equal on all nodes, and refuses those that it cannot.
# shellcheck disable=SC2016 # backticks quote names
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
test_begin
must cluster_start 2
restores() { exits_with "$1" connected 1 restore "$LS_WORK/archive" --before "$mistake" --yes --json "${@:2}"; }
on_node() { sql "$1" "SET wsrep_sync_wait = 15, time_zone = '+00:00'; $2"; }
tables=(child implicit named keyless by_time by_size by_list by_hash periods)
# state NODE DB
state() {
    local table period
    for table in "${tables[@]}"; do
        period="row_start, row_end"
        [ "$table" != named ] || period="since, \`un til\`"
        on_node "$1" "USE $2; SHOW CREATE TABLE $table; SELECT COUNT(*) FROM $table;
            SELECT *, $period FROM $table FOR SYSTEM_TIME ALL ORDER BY id, $period" | sed 's/ AUTO_INCREMENT=[0-9]*//'
    done
    on_node "$1" "USE $2; SELECT COUNT(*) FROM by_time PARTITION (p0); SELECT COUNT(*) FROM by_time PARTITION (p1)"
}
is_as_before() { diff <(echo "$before") <(state "$@" 2>&1) | cut -c 1-400 | head -n 20 | { ! grep .; }; }
sizes() { on_node "$1" "$(printf "SELECT COUNT(*) FROM shop.$2 PARTITION (%s);" p0 p1 p2 pn)" | xargs; }

must client 1 --default-character-set=utf8mb4 <<'SQL'
CREATE DATABASE shop;
USE shop;
SET time_zone = '+05:30', timestamp = UNIX_TIMESTAMP('2020-01-01 12:00:00') + 0.000001;
CREATE TABLE implicit (id INT AUTO_INCREMENT PRIMARY KEY, n INT, code VARCHAR(9) UNIQUE, twice INT AS (n * 2) STORED,
    seen ENUM('?', '😀') CHARSET utf8mb4 DEFAULT '😀' WITHOUT SYSTEM VERSIONING) WITH SYSTEM VERSIONING;
CREATE TABLE named (id INT PRIMARY KEY, since TIMESTAMP(6) AS ROW START, `un til` TIMESTAMP(6) AS ROW END INVISIBLE, n INT,
    PERIOD FOR SYSTEM_TIME (since, `un til`)) WITH SYSTEM VERSIONING;
CREATE TABLE keyless (id INT, n INT) WITH SYSTEM VERSIONING;
CREATE TABLE child (id INT PRIMARY KEY, n INT, FOREIGN KEY (id) REFERENCES implicit (id)) WITH SYSTEM VERSIONING;
CREATE TABLE by_time (id INT PRIMARY KEY, n INT) WITH SYSTEM VERSIONING PARTITION BY SYSTEM_TIME INTERVAL 1 YEAR PARTITIONS 20;
CREATE TABLE by_size (id INT PRIMARY KEY, n INT) WITH SYSTEM VERSIONING PARTITION BY SYSTEM_TIME LIMIT 500 PARTITIONS 4;
CREATE TABLE by_list (id INT PRIMARY KEY, n INT) WITH SYSTEM VERSIONING PARTITION BY SYSTEM_TIME LIMIT 500 SUBPARTITION BY KEY (id) SUBPARTITIONS 2
    (PARTITION p0 HISTORY, PARTITION p1 HISTORY COMMENT ', PARTITION', PARTITION p2 HISTORY, PARTITION pn CURRENT);
CREATE TABLE by_hash (id INT PRIMARY KEY, n INT) WITH SYSTEM VERSIONING PARTITION BY HASH (id) PARTITIONS 2;
CREATE TABLE periods (id INT, n INT, a DATE DEFAULT '2020-01-01', b DATE DEFAULT '2021-01-01', PERIOD FOR valid (a, b),
    UNIQUE (id, valid WITHOUT OVERLAPS)) WITH SYSTEM VERSIONING;
CREATE DATABASE odd;
CREATE TABLE odd.by_id (id INT PRIMARY KEY, s BIGINT UNSIGNED AS ROW START, e BIGINT UNSIGNED AS ROW END, PERIOD FOR SYSTEM_TIME (s, e))
    WITH SYSTEM VERSIONING;
CREATE TABLE odd.brief (id INT PRIMARY KEY) WITH SYSTEM VERSIONING;
INSERT INTO odd.brief VALUES (1), (2);
DELETE FROM odd.brief WHERE id = 1;
SQL
for table in "${tables[@]}"; do
    must sql 1 "USE shop; SET foreign_key_checks = 0, timestamp = 1578000000.000001; INSERT INTO $table (id, n) SELECT seq, 0 FROM seq_1_to_600;
        SET timestamp = 1579000000.999999; UPDATE $table SET n = 1; SET timestamp = 1620000000.5; UPDATE $table SET n = 2 WHERE id > 50"
done
must sql 1 "INSERT INTO shop.keyless VALUES (0, 0), (0, 0)"
# As in a cluster that came from Galera.
for node in 1 2; do
    must sql $node "SET wsrep_sync_wait = 15; SELECT 1 FROM shop.keyless LIMIT 0; SET wsrep_on = OFF;
        CREATE TABLE odd.grows (id INT PRIMARY KEY) WITH SYSTEM VERSIONING PARTITION BY SYSTEM_TIME INTERVAL 1 YEAR STARTS '2026-01-01' AUTO"
done
must backs_up 0 1
for table in "${tables[@]}"; do must sql 1 "DELETE FROM shop.$table WHERE id BETWEEN 1 AND 3"; done
before=$(state 2 shop 2>&1)
must eval '! grep ^ERROR <<<"$before"'
mistake=$(($(status 1 wsrep_last_committed) + 1))
must sql 1 "DELETE HISTORY FROM shop.named; UPDATE shop.implicit SET n = 9; DROP TABLE shop.keyless, shop.by_time, shop.by_size, shop.by_list; DROP DATABASE odd"
must archive_all 1

expect "the dropped tables come back" restores 1 --table 'shop.*'
expect "and a table that lacks only history differs" ctl_json "[o['name'] for o in j['not_restored']] == ['shop.implicit', 'shop.named']"
expect "what LIMIT loses is said" ctl_said "all its old versions are now in the first"
for table in by_size by_list; do
    expect_same "which is so on both nodes" "1153 0 0 597, 1153 0 0 597" "$(sizes 1 $table), $(sizes 2 $table)"
done
expect "single tables are replaced" restores 0 --table shop.implicit --table shop.named --replace
expect "also one with a foreign key" restores 0 --table shop.child --replace
for node in 1 2; do expect "node$node has every version" is_as_before $node shop; done
expect "a copy" restores 0 --table 'shop.*' --as 'then.*'
expect "has them too" is_as_before 2 '`then`'
expect_same "the restored table is the parent again" "ERROR 1451" "$(on_node 2 "DELETE FROM shop.implicit WHERE id = 99" 2>&1 | grep -o 'ERROR [0-9]*')"
expect_same "the history goes on" "0 3" \
    "$(on_node 2 "USE shop; DELETE FROM child WHERE id = 99; SELECT COUNT(*) FROM child WHERE id = 99;
        SELECT COUNT(*) FROM child FOR SYSTEM_TIME ALL WHERE id = 99" | xargs)"
expect "the nodes are equal" ctl_exits 0 1 verify

say "  what cannot come back"
expect "transaction ids are refused" restores 4 --table odd.brief --table odd.by_id
expect "with the cause" ctl_said "a meaning only on its own server"
expect_silent "before anything is created" on_node 2 "SHOW DATABASES LIKE 'odd'"
expect "a table with AUTO comes back" restores 0 --table odd.grows
expect "without it" ctl_said "no longer adds partitions by itself"
if [ "$(sql 1 "CREATE TABLE shop.probe (id INT PRIMARY KEY) WITH SYSTEM VERSIONING; SET timestamp = 1600000000; INSERT INTO shop.probe VALUES (1);
    DELETE FROM shop.probe; SELECT COUNT(*) FROM shop.probe FOR SYSTEM_TIME ALL")" = 1 ]; then
    expect "a version without a duration is left out" restores 1 --table odd.brief
    expect "and counted" ctl_json "j['tables'] == [{'name': 'odd.brief', 'rows': 1, 'versions_left_out': 1}]"
fi
must node_stop 2
must node_start 2 --secure-timestamp=YES
expect "a node that would date the versions itself is a refusal" restores 4 --table shop.named --as shop.again
expect "which names it" ctl_said "has secure_timestamp=YES"
expect "also if the command connects to it" exits_with 4 connected 2 restore "$LS_WORK/archive" --before "$mistake" --yes --table shop.named --as shop.again
expect "with the cause" ctl_said "cannot write the history"
