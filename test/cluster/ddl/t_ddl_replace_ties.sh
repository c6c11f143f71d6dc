# During CREATE OR REPLACE TABLE ... SELECT, only its node lacks the old table. No client gets OK for what that table forbids on
# the other nodes, or for a replacement that they cannot make.
# shellcheck shell=bash source=test/cluster/lib/streams.sh
. "$(dirname "$0")/lib/streams.sh"
[ "${PATCHES:-}" != no ] || test_skip "a node without patches sees the statement only after its drop"
test_begin
must cluster_start 3
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE parent (id INT PRIMARY KEY) SELECT 5 id;
    CREATE TABLE child (id INT PRIMARY KEY REFERENCES parent (id)) SELECT 5 id;
    CREATE TABLE tree (id INT PRIMARY KEY, up INT REFERENCES tree (id)); CREATE TABLE plain (id INT PRIMARY KEY) SELECT 5 id;
    CREATE TABLE fired (id INT PRIMARY KEY) SELECT 5 id; CREATE TRIGGER noted BEFORE INSERT ON fired FOR EACH ROW SET @n = 1"
replace() { echo "CREATE OR REPLACE TABLE t.$1 (id INT PRIMARY KEY) SELECT ${2:-8} id FROM t.parent"; }

for table in child fired; do
    expect "$table is not replaced" grep -q "^ERROR 1180 .*Run DROP TABLE first" <<<"$(sql 1 "$(replace $table)" 2>&1)"
    expect "  and stays on all nodes" counts 1 "1 2 3" "t.$table WHERE id = 5"
    expect "  unless it is dropped first" sql 1 "DROP TABLE t.$table; $(replace $table)"
    expect "  on all nodes" counts 1 "1 2 3" "t.$table WHERE id = 8"
done
expect "a table that refers only to itself is replaced" sql 1 "$(replace tree)"

is_waiting() { [ "$(sql 1 "SELECT COUNT(*) FROM information_schema.processlist WHERE state = 'User lock'")" = 1 ]; }
for name in gate replacer; do must session_open $name 1; done
must answers gate "DO GET_LOCK('go', 0)"
session_send replacer "$(replace plain "7 + GET_LOCK('go', 300)")"
must wait_until 20 is_waiting
must sql 2 "CREATE TABLE t.late (id INT PRIMARY KEY REFERENCES plain (id))"
must counts 0 1 t.late
session_close gate
expect "a replacement fails if its table has become a parent" gets_deadlock replacer
expect "  and the old table stays" counts 1 "2 3" "t.plain WHERE id = 5"
must cluster_wait_size 2 2 3
expect "  without a vote" eval "! log_says 2 'initiates vote on'"
must node_stop 1
must node_start 1
expect "  also on its node" counts 1 1 "t.plain WHERE id = 5"
