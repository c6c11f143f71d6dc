# A statement that its own server refuses changes no node, and one that it accepts is on all nodes. GTIDs stay equal.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
NODE_CNF="log-bin
log-slave-updates
server-id=1
wsrep-gtid-mode=ON
wsrep-gtid-domain-id=7"
must cluster_start 3
must sql 1 "CREATE DATABASE d; CREATE TABLE d.u (i INT PRIMARY KEY); CREATE USER u@localhost IDENTIFIED BY 'u';
    GRANT ALL ON d.* TO u@localhost"

fresh() {
    must sql 1 "CREATE OR REPLACE TABLE d.t (i INT PRIMARY KEY, x INT, e ENUM('a', 'b', 'c'));
        INSERT INTO d.t VALUES (1, 1, 'b'); CREATE OR REPLACE VIEW d.v AS SELECT 1 AS one"
}
current() { sql "$1" "SET wsrep_sync_wait = 15; $2" 2>&1; }
contents() { current "$1" "SHOW TABLES FROM d; SHOW CREATE TABLE d.t; SELECT * FROM d.t; SELECT * FROM d.v"; }
everywhere() { for node in 1 2 3; do "$1" $node "${@:2}"; done; }
changes_nothing() { # ERROR STATEMENTS [CLIENT OPTION...]
    local before
    fresh
    before=$(everywhere contents)
    expect "error $1: $2" grep -q "^ERROR $1 " <<<"$(client 1 "${@:3}" --comments -e "$2" d 2>&1)"
    expect_same "  and no node has changed" "$before" "$(everywhere contents)"
}
changes_nothing 1099 "LOCK TABLES t READ; TRUNCATE t"
changes_nothing 1099 "LOCK TABLES t READ; DROP TABLE t"
changes_nothing 1099 "LOCK TABLES t READ; /*!80000 ANALYZE */ TRUNCATE t"
changes_nothing 1100 "LOCK TABLES u WRITE; CREATE INDEX i ON t (x)"
changes_nothing 1227 "ALTER VIEW v AS SELECT 2 AS two" --user=u --password=u
instant="SET SESSION alter_algorithm = 'INSTANT'; ALTER TABLE t MODIFY e ENUM('a', 'c', 'b')"
if [[ $(sql 1 "SELECT VERSION()") = 10.* ]]; then # later servers ignore the variable
    changes_nothing 1846 "$instant"
    must sql 1 "SET GLOBAL wsrep_ignore_apply_errors = 3"
    changes_nothing 1846 "$instant"
    must sql 1 "SET GLOBAL wsrep_ignore_apply_errors = DEFAULT"
fi
must sql 1 "SET GLOBAL log_bin_compress = ON, log_bin_compress_min_len = 10"
changes_nothing 1099 "LOCK TABLES t READ; TRUNCATE TABLE t"
must sql 1 "SET GLOBAL log_bin_compress = OFF, binlog_checksum = NONE"
changes_nothing 1099 "LOCK TABLES t READ; TRUNCATE t"
expect "the statements of a dump pass" sql 1 "LOCK TABLES d.t WRITE; ALTER TABLE d.t DISABLE KEYS; ALTER TABLE d.t ENABLE KEYS"

has_table() { current "$1" "SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = 'd' AND table_name = '$2'"; }
copies() { everywhere has_table "$1" | paste -sd ' '; }
expect "DROP TABLE with a missing table fails" refused 1051 1 "DROP TABLE d.u, d.missing"
expect_same "  and has dropped the other one on all nodes" "0 0 0" "$(copies u)"

wide="(i INT PRIMARY KEY, $(seq -f 'c%g VARCHAR(60)' -s, 40)) CHARSET utf8mb4"
expect "an oversized row is accepted without strict mode" sql 1 "SET innodb_strict_mode = OFF; CREATE TABLE d.wide $wide"
expect_same "  on all nodes" "1 1 1" "$(copies wide)"
expect "also with SELECT" sql 1 "SET innodb_strict_mode = OFF; CREATE TABLE d.filled $wide SELECT 1 AS i"
expect_same "  on all nodes" "1 1 1" "$(copies filled)"
expect "the next session is strict again" refused 1118 1 "CREATE TABLE d.strict $wide"
expect_same "  on all nodes" "0 0 0" "$(copies strict)"

must sql 2 "INSERT INTO d.t VALUES (2, 2, 'a')"
gtid=$(current 1 "SELECT COUNT(*) FROM d.t; SELECT @@gtid_binlog_pos")
for node in 2 3; do
    expect_same "node$node has the same GTID" "$gtid" "$(current $node "SELECT COUNT(*) FROM d.t; SELECT @@gtid_binlog_pos")"
done

# An IST brings the clearance with the statement.
must node_stop 3
expect "refused while a node is away" refused 1099 1 "LOCK TABLES d.t READ; TRUNCATE d.t"
must node_start 3
expect_same "it keeps the rows too" 2 "$(current 3 "SELECT COUNT(*) FROM d.t")"

# A pause finds its appliers waiting for clearances, which lie behind its gate.
for n in 1 2 3; do
    yes "CREATE OR REPLACE TABLE d.busy$n (i INT PRIMARY KEY);" | head -n 60 | client 1 &
    busy[n]=$!
done
pauses() { for _ in 1 2 3 4 5; do sql 2 "SET wsrep_OSU_method = RSU; CREATE DATABASE IF NOT EXISTS d" || return 1; done; }
expect "a node pauses under DDL load" pauses
expect "the load ends" wait "${busy[@]}"
expect "no node gave up waiting" eval "! any_log_says 'Executing the DDL statement with seqno'"
expect "all nodes are in the cluster" cluster_has_size 1 3
