# CREATE VIEW locks the tables that it reads before it gets its place in the order. A change of such a table that has an earlier place
# waits for that lock, and the view for its turn: who is in the way gives the lock back, and the view is withdrawn on all nodes.
. "$(dirname "$0")/lib.sh"
test_begin
NODE_OPTIONS="ddl.build_ahead=no;" # so that the long ALTER holds the order up
must cluster_start 2
must sql 1 "CREATE DATABASE d"
must sql 1 "CREATE TABLE d.big (i INT PRIMARY KEY AUTO_INCREMENT, c VARCHAR(100)); CREATE TABLE d.t (i INT PRIMARY KEY)"
must sql 1 "INSERT INTO d.big (c) SELECT REPEAT('x', 90) FROM d.seq_1_to_400000"
ended() { ! kill -0 "$1" 2>/dev/null; }
runs() { sql "$1" "SELECT info FROM information_schema.processlist WHERE state LIKE '$3'" | grep -q "^$2"; }
must sql 1 "CREATE TABLE d.u (i INT PRIMARY KEY)"
must wait_until 20 tables_equal "1 2" d.u
for appliers in 1 4 3; do
    must sql 1 "SET GLOBAL wsrep_slave_threads = $appliers"
    client 1 -e "ALTER TABLE d.big FORCE, ALGORITHM=COPY" &
    must wait_until 20 runs 1 "ALTER TABLE d.big" "%"
    client 2 -e "ALTER TABLE d.t ADD COLUMN c$appliers INT" &
    must wait_until 20 runs 2 "ALTER TABLE d.t" "%isolation%"
    client 1 -e "CREATE VIEW d.v$appliers AS SELECT i FROM d.t" >"$LS_WORK/view" 2>&1 &
    view=$!
    must wait_until 20 runs 1 "CREATE VIEW" "%isolation%"
    for i in 1 2; do # an applier takes it, and waits for the view
        client 2 -e "SET wsrep_sync_wait = 0; INSERT INTO d.u VALUES ($appliers$i)" &
    done
    must sql 1 "SET GLOBAL wsrep_slave_threads = 1" # told to whoever applies next: the view's applier
    expect "the view's client gets an answer" wait_until 60 ended $view
    expect "which is an error" grep "^ERROR 1180 .*No node executes the statement" "$LS_WORK/view"
    expect "so the view can be created again" wait_until 20 sql 2 "CREATE VIEW d.v$appliers AS SELECT i FROM d.t"
    for i in 1 2; do
        expect "node$i has the column and the view" wait_until 20 sql $i "SELECT c$appliers FROM d.t; SELECT i FROM d.v$appliers"
    done
done
wait
ends_appliers() {
    sql 2 "REPLACE INTO d.t (i) VALUES (0)"
    sql 1 "SHOW STATUS LIKE 'wsrep_applier_thread_count'" | grep -qw 1
}
expect "no more appliers are left than asked for, whatever they did when they were told" wait_until 20 ends_appliers
expect "writes go on" sql 1 "INSERT INTO d.t (i) VALUES (1)"
expect "on both" tables_equal "1 2" d.t
