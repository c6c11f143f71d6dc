# At cluster format 3, DDL has one outcome on nodes of this release and of 0a71a58, whichever of them is its origin.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must "$LS_ROOT/scripts/build-release" 0a71a58
must install -m 644 "$LS_ROOT/build/releases/0a71a58/liblockstep.so" "$LS_WORK/old.so"
must gcc -shared -fPIC -o "$LS_WORK/hold_ddl.so" hold_ddl.c
NODE_PRELOAD=$LS_WORK/hold_ddl.so
THREADS=1 # so that one applier gets every statement
must cluster_prepare 3
must node_start 1 "--wsrep-provider=$LS_WORK/old.so" --wsrep-new-cluster
node_launch 2
node_launch 3
for node in 2 3; do must node_wait $node; done
must sql 1 "CREATE DATABASE d; CREATE TABLE d.t (i INT PRIMARY KEY, v INT)"

current() { sql "$1" "SET wsrep_sync_wait = 15; $2" 2>&1; }
everywhere() { for node in 1 2 3; do current $node "$1"; done | paste -sd ' '; }
count_of() { everywhere "SELECT COUNT(*) FROM $1"; }
columns="information_schema.columns WHERE table_schema = 'd'"

for origin in 1 2; do
    must current $origin "INSERT INTO d.t (i) VALUES (1), (2), (3)"
    expect "node$origin refuses a TRUNCATE" refused 1099 $origin "LOCK TABLES d.t READ; TRUNCATE d.t"
    expect "  and an ALTER" refused 1846 $origin "SET alter_algorithm = INSTANT; ALTER TABLE d.t MODIFY v BIGINT"
    expect_same "  which change no node" "3 3 3 0 0 0" "$(count_of d.t) $(count_of "$columns AND data_type = 'bigint'")"
    expect "node$origin executes held and ordinary DDL" sql $origin "LOCK TABLES d.t WRITE; TRUNCATE d.t; UNLOCK TABLES;
        CREATE VIEW d.v$origin AS SELECT 1; CREATE USER u$origin; CREATE TABLE d.n$origin (i INT PRIMARY KEY)"
    expect_same "  and so do all nodes" "0 0 0 1 1 1" \
        "$(count_of "d.t, d.n$origin") $(count_of "d.v$origin, mysql.user WHERE user = 'u$origin'")"
done

must sql 2 "SET time_zone = '+05:00'; CREATE TABLE d.z (i INT PRIMARY KEY)"
must current 1 "ALTER TABLE d.z ADD since TIMESTAMP DEFAULT '2000-01-01 00:00:00'"
defaults="SET time_zone = '+00:00'; SELECT column_default FROM $columns AND table_name = 'z' ORDER BY column_name"
for node in 2 3; do
    expect_same "a session's time zone holds for its statement alone on node$node" "$(current 1 "$defaults")" "$(current $node "$defaults")"
done

# The origin dies before it has said anything. At format 3 the other nodes execute the statement.
must sql 2 "INSERT INTO d.t (i) VALUES (1), (2), (3)"
hold=$(node_dir 2)/data/hold_ddl
touch "$hold"
sql 2 "LOCK TABLES d.t WRITE; TRUNCATE d.t" 2>/dev/null &
must wait_until 20 test -e "$hold.reached"
must node_kill 2
rm "$hold"*
must node_start 2
expect_same "all nodes execute the statement of an origin that has died" "0 0 0" "$(count_of d.t)"
