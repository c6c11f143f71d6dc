# A child table is copied ahead while clients on all nodes delete its parents and grandparents. No node keeps an orphan.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ahead.sh
. "$(dirname "$0")/lib/ahead.sh"
ahead_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t; USE t;
    CREATE TABLE top (id INT PRIMARY KEY) SELECT seq AS id FROM seq_1_to_4000;
    CREATE TABLE p (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES top (id) ON DELETE CASCADE) SELECT id FROM top;
    CREATE TABLE q (id INT PRIMARY KEY) SELECT id FROM top;
    CREATE TABLE c (id INT PRIMARY KEY, p INT, q INT, FOREIGN KEY (p) REFERENCES p (id) ON DELETE CASCADE,
        FOREIGN KEY (q) REFERENCES q (id) ON DELETE SET NULL) SELECT id, id AS p, id AS q FROM top"
must tables_equal "1 2" t.c
log_mark 1 2

# deletes TABLE FIRST_ID: the client queues for the table's lock during each copy.
deletes() {
    local id
    for ((id = $2; id < $2 + 500; id++)); do
        [ ! -e "$LS_WORK/stop" ] || break
        echo "DELETE FROM t.$1 WHERE id = $id;"
        sleep 0.005
    done
}
writers=()
for i in 1 2; do
    for table in top p q q; do
        deletes $table $((${#writers[@]} * 500 + 1)) | client $i --force 2>/dev/null &
        writers+=($!)
    done
done
for i in 1 2; do expect "ten copies from node$i succeed" sql $i "$(yes "ALTER TABLE t.c FORCE, $BY_COPY; DO SLEEP(0.02);" | head -n 10)"; done
touch "$LS_WORK/stop"
wait "${writers[@]}"

expect "the clients have deleted rows" test "$(ask 1 "SELECT COUNT(*) FROM t.c")" -lt 4000
for i in 1 2; do
    expect_same "node$i has no orphan" 0 "$(ask $i "SELECT COUNT(*) FROM t.c WHERE p NOT IN (SELECT id FROM t.p) OR q NOT IN (SELECT id FROM t.q)")"
done
expect "the rows are equal" tables_equal "1 2" t.top t.p t.q t.c
expect "no node has done the work in the order" all_were_built 1 2
