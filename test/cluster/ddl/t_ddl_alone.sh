# The only server of a cluster dies in the middle of a DDL statement. Nobody else has its data, so it is founded
# anew on them, as its grastate.dat allows, and runs the statement again.
. "$(dirname "$0")/lib.sh"
NODE_OPTIONS+="ddl.build_ahead=no;" # the long statement must keep its turn
test_begin
NODES=1
must cluster_start 1
must sql 1 "CREATE DATABASE d"
must sql 1 "CREATE TABLE d.big (i INT PRIMARY KEY AUTO_INCREMENT, c VARCHAR(100))"
must sql 1 "INSERT INTO d.big (c) SELECT REPEAT('x', 90) FROM d.seq_1_to_60000"
state=$(node_dir 1)/data/grastate.dat
in_ddl() { grep -q '^ddl:' "$state"; }
caught() {
    in_ddl || return 1
    kill -STOP "$(node_pid 1)"
    in_ddl && return 0
    kill -CONT "$(node_pid 1)"
    return 1
}
# die N: in an ALTER TABLE.
die() {
    (while :; do echo "ALTER TABLE d.big FORCE, ALGORITHM=COPY;"; done | client 1 >/dev/null 2>&1) &
    must wait_until 60 caught
    node_kill 1
    wait $!
}
die
expect "the file says that a cluster can be founded on it" grep -q 'safe_to_bootstrap: 1' "$state"
must node_start 1 --wsrep-new-cluster
expect "what happened is told" log_says 1 "crashed during DDL"
expect_same "the table is whole" 60000 "$(sql 1 'SELECT COUNT(*) FROM d.big')"
expect "it takes statements" sql 1 "ALTER TABLE d.big ADD COLUMN n INT"
die
# Somebody writes down what he knows, as the error of a start that is refused asks for.
must sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1  # the only one/' "$state"
must node_start 1 --wsrep-new-cluster
expect_same "the table is whole again" 60000 "$(sql 1 'SELECT COUNT(*) FROM d.big')"
expect "a clean stop" node_stop 1
expect "leaves a position" grep -qE '^seqno: +[0-9]+$' "$state"
