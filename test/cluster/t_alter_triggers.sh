# shellcheck shell=bash
# lockstepctl alter copies only while every node has its three triggers, and removes them from every node.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/ctl.sh"
. "$(dirname "$0")/alter.sh"
test_begin
must cluster_start 3
change="MODIFY n BIGINT NOT NULL"

# lose_trigger NODE EVENT: leaves a copy unfinished, as if that CREATE TRIGGER had failed on the node.
lose_trigger() {
    rows_table a 100 && alter_slowly 1 t.a "$change" && alter_signal INT && alter_ends 130 &&
        sql "$1" "SET wsrep_on = OFF; DROP TRIGGER t.$(ask "$1" "SELECT TRIGGER_NAME FROM information_schema.TRIGGERS
            WHERE TRIGGER_SCHEMA = 't' AND EVENT_MANIPULATION = '$2'")"
}

must lose_trigger 3 UPDATE
must sql 2 "SET wsrep_on = OFF; CREATE TABLE t.$(our_tables 1 _job | sed 's/job$/try99999/') (id INT PRIMARY KEY)" # of a killed run
alter_launch 1 t.a "$change" --chunk-rows=1 --pause=20ms --json
expect "a copy whose trigger one node lacks" alter_ends 0
expect "is not resumed, but made again" ctl_json 'j["changed"] and not j["resumed"] and j["copied_rows"] == 100'

must lose_trigger 1 INSERT
expect "--cancel on the node that lacks a trigger" ctl_exits 0 1 alter t.a --cancel
for i in 1 2 3; do
    expect "leaves nothing on node$i" nothing_left "$i"
    expect "which can write" sql "$i" "INSERT INTO t.a VALUES (100 + $i, 0, '')"
done

must sql 1 "CREATE USER local@localhost$IDENTIFIED; GRANT ALL ON *.* TO local@localhost"
ALTER_USER=local alter_launch 1 t.a "$change"
expect "an account that reaches only one node is refused" alter_ends 4
expect "with the reason" ctl_said "every node must be asked.*--node"
