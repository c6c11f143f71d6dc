# A statement that changes the schema is killed while it waits for its turn: all nodes execute it, or none.
. "$(dirname "$0")/lib.sh"
NODE_OPTIONS+="ddl.build_ahead=no;" # the long statement must keep its turn
test_begin
must cluster_start 3
must sql 1 "CREATE DATABASE d"
must sql 1 "CREATE TABLE d.big (i INT PRIMARY KEY AUTO_INCREMENT, c VARCHAR(100))"
must sql 1 "INSERT INTO d.big (c) SELECT REPEAT('x', 90) FROM d.seq_1_to_300000"
must sql 1 "CREATE TABLE d.t (i INT PRIMARY KEY)"
columns() { sql "$1" "SELECT GROUP_CONCAT(column_name ORDER BY 1) FROM information_schema.columns WHERE table_name='t'"; }
changed() { [[ "$(columns 1) $(columns 2) $(columns 3)" = *"$1"*" "*"$1"*" "*"$1"* ]]; }
altering() { [ "$(sql 1 "SELECT COUNT(*) FROM information_schema.processlist WHERE info LIKE 'ALTER TABLE d.big%'")" = 1 ]; }
waiting() {
    id=$(sql 1 "SELECT id FROM information_schema.processlist WHERE info LIKE 'ALTER TABLE d.t %' AND state LIKE '%isolation%'")
    [ -n "$id" ]
}
killed_in_the_queue() {
    must sql 1 "ALTER TABLE d.t DROP COLUMN IF EXISTS c_${how##* }"
    client 1 -e "ALTER TABLE d.big FORCE, ALGORITHM=COPY" >/dev/null 2>&1 &
    long=$!
    must wait_until 20 altering
    client 1 -e "ALTER TABLE d.t ADD COLUMN c_${how##* } INT" >/dev/null 2>&1 &
    short=$!
    wait_until 20 waiting && sql 1 "$how $id"
    killed=$?
    wait $short
    wait $long
    return $killed
}
for how in "KILL QUERY" KILL; do
    must wait_until 90 killed_in_the_queue
    expect "after $how all nodes have the new column" wait_until 90 changed "c_${how##* }"
done
expect "writes go on" sql 1 "INSERT INTO d.t (i) VALUES (1)"

expect "a time-out does not end one that has begun" sql 1 "SET max_statement_time=0.5; ALTER TABLE d.big ADD late INT, ALGORITHM=COPY"
expect "and all nodes have the same table" tables_equal "1 2 3" d.big
