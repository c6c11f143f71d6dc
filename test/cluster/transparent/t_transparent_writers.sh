# shellcheck shell=bash
# While several nodes insert into a table, single rows get their ids in steps, and hardly ever conflict. A statement with several rows
# still gets consecutive ids, and one writer leaves no gap. COST=yes prints the errors that the manual states.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
[ "${LOCKSTEP_SERVER_PATCHES:-}" != no ] || test_skip "it needs the patches"
must cluster_start 3
sockets=("$(node_dir 1)/sock" "$(node_dir 2)/sock" "$(node_dir 3)/sock")
inserts() { "$LS_ROOT/test/cluster/transparent/id_rates.py" "$@"; }
# is_rare LOAD: under 2 errors in 1,000.
is_rare() { inserts "$1" 6000 "${sockets[@]}" >"$LS_WORK/rate" && awk '{ print; exit $3 >= 2 }' "$LS_WORK/rate"; }

if [ -n "${COST:-}" ]; then
    for load in autocommit:6000 transaction:6000 slow:600 mixed:3000 ten:1200; do
        expect "${load%:*}: errors, transactions, errors in 1,000" inserts "${load%:*}" "${load#*:}" "${sockets[@]}"
    done
    exit
fi

expect "one writer counts 1, 2, 3" inserts mixed 300 "${sockets[0]}"
expect "three writers of single rows hardly conflict" is_rare transaction
TABLE="(id INT AUTO_INCREMENT, k VARCHAR(20), PRIMARY KEY (id, k)) PARTITION BY KEY (k) PARTITIONS 2" \
    expect "  also in partitions, where no index keeps the id unique" is_rare transaction
expect "among them, ten rows get consecutive ids" inserts mixed 600 "${sockets[@]}"

must sql 1 "CREATE TABLE d.turns (id INT AUTO_INCREMENT PRIMARY KEY, v INT)"
ids() { sql "$1" "SET wsrep_sync_wait = 1; SELECT GROUP_CONCAT(id ORDER BY id) FROM d.turns WHERE $2"; }
for i in 2 1 3 1; do must sql $i "SET wsrep_sync_wait = 15; INSERT INTO d.turns (v) VALUES (0)"; done
expect_same "nodes that take turns count 1, 2, 3" 1,2,3,4 "$(ids 2 "v = 0")"

# Node 1 wins, and never sees a row of node 2. It takes steps all the same.
must session_open slow 2
must is_silent session slow "BEGIN; INSERT INTO d.turns (v) VALUES (1)"
must sql 1 "INSERT INTO d.turns (v) VALUES (1)"
expect "two nodes that insert at once conflict" grep -q 1213 <<<"$(session slow "COMMIT" 2>&1)"
takes_steps() {
    [ "$(sql 1 "INSERT INTO d.turns (v) VALUES (2); SET @a = LAST_INSERT_ID(); INSERT INTO d.turns (v) VALUES (2); SELECT LAST_INSERT_ID() - @a")" = 3 ]
}
expect "  and the winner then takes steps too" wait_until 10 takes_steps
must sql 1 "INSERT INTO d.turns (v) SELECT 3 FROM d.seq_1_to_20"
expect_same "  but not for INSERT ... SELECT" 19 "$(sql 1 "SELECT MAX(id) - MIN(id) FROM d.turns WHERE v = 3")"
expect_same "  nor after a given id" 1001,1002 \
    "$(sql 1 "INSERT INTO d.turns (v) VALUES (2); INSERT INTO d.turns VALUES (1000, 2); INSERT INTO d.turns (v) VALUES (4), (4)" && ids 1 "v = 4")"
