# shellcheck shell=bash
# Nodes that cannot open a definition file call its object missing. That takes no DDL back, and a view that is really missing still counts.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 3
must sql 1 "CREATE DATABASE t; CREATE DATABASE beat; USE t; CREATE TABLE beat.b (id INT AUTO_INCREMENT PRIMARY KEY);
    CREATE TABLE p (id INT PRIMARY KEY); CREATE TRIGGER g BEFORE INSERT ON p FOR EACH ROW SET NEW.id = 1;
    CREATE VIEW u AS SELECT 1; CREATE VIEW v AS SELECT 1; CREATE VIEW w AS SELECT 1; CREATE VIEW x AS SELECT 1; CREATE VIEW y AS SELECT 1"

set_mode() { local i file && for i in 2 3; do for file in "${@:2}"; do chmod "$1" "$(node_dir $i)/data/$file" || return 1; done; done; }
has_failed() { log_adds "$1" "It is applied again|Leaving cluster|a majority has the same error"; }
all_stay() { sql_within 30 1 "INSERT INTO beat.b VALUES ()" && tables_equal "1 2 3" beat.b && cluster_has_size 1 3; }
is_out() { [ "$(status "$1" wsrep_local_state_comment)" = Inconsistent ]; }
views() { sql "$1" "SELECT GROUP_CONCAT(TABLE_NAME ORDER BY TABLE_NAME) FROM information_schema.VIEWS WHERE TABLE_SCHEMA = 't'"; }

# run_unopened STATEMENT FILE...
run_unopened() {
    must all_stay
    log_mark 2 3
    must set_mode 0 "${@:2}"
    expect "$1 gets its OK" sql 1 "USE t; $1"
    must wait_until 30 eval 'has_failed 2 && has_failed 3'
    must set_mode u+rwX "${@:2}"
}

expect "a table is no view" refused 4092 1 "DROP VIEW t.p"
if [ "${PATCHES:-}" != no ]; then
    run_unopened "DROP VIEW v" t/v.frm
    run_unopened "DROP VIEW w, x" t/w.frm t/x.frm
    must all_stay
    expect_same "all nodes have dropped the views" "u,y u,y u,y" "$(views 1) $(views 2) $(views 3)"
fi

must sql 3 "SET wsrep_on = OFF; DROP VIEW t.y; CREATE TABLE t.y (id INT PRIMARY KEY)"
must sql 1 "DROP VIEW t.y"
expect "a node that has a table in place of the view leaves" wait_until 30 is_out 3
must node_stop 3
must node_start 3

run_unopened "DROP TRIGGER g" t
expect "  its origin goes on" wait_until 30 sql 1 "INSERT INTO beat.b VALUES ()"
expect_same "  without the trigger" 0 "$(sql 1 "SELECT COUNT(*) FROM information_schema.TRIGGERS WHERE TRIGGER_NAME = 'g'")"
