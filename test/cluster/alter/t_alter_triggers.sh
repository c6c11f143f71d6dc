# shellcheck shell=bash
# lockstepctl alter copies only while every node has its three triggers, and removes them from every node.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/alter.sh"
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

say "  with an account that only the socket takes"
must sql 1 "CREATE USER local@localhost$IDENTIFIED; GRANT ALL ON *.* TO local@localhost"
ALTER_USER=local
must model_start 600
alter_launch 1 t.m "ADD INDEX (n)" --method=copy --json
expect "a table is copied under writers" alter_ends 0
expect "as it was asked" ctl_json 'j["changed"] and j["method"] == "copy"'
expect "to the same definition" defined_alike t.m 1 2 3
expect "and no write is lost" model_holds
for i in 1 2 3; do expect "nothing is left on node$i" nothing_left "$i"; done

must rows_table b 10
alter_launch 1 t.b "MODIFY n FLOAT"
expect "a fenced change needs no other node's answer" alter_ends 0
expect "and says what it could not compare" ctl_said "the table on node2 was not compared"

must sql 2 "CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = $(node_port 1), MASTER_USER = 'app'; START SLAVE SQL_THREAD"
sleep 2 # members report once a second
alter_launch 1 t.a "$change"
expect "a copy beside a replica is refused" alter_ends 4
expect "which is named" ctl_said "node2 cannot be asked, and may be a replica"
must sql 2 "STOP SLAVE; RESET SLAVE ALL"

must alter_until "CREATE TRIGGER" 3 1 t.a "$change"
must sql 3 "SET wsrep_on = OFF; DROP TRIGGER t.$(ask 3 "SELECT TRIGGER_NAME FROM information_schema.TRIGGERS
    WHERE TRIGGER_SCHEMA = 't' AND EVENT_MANIPULATION = 'UPDATE'")"
must alter_signal CONT
expect "a copy ends if another node lacks a trigger" alter_ends 1
expect "as the cluster's comparison shows" ctl_said "the nodes differ: .* on node3"
for i in 1 2 3; do expect "nothing is left on node$i" nothing_left "$i"; done
