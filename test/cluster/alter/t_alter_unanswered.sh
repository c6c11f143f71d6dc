# shellcheck shell=bash
# lockstepctl alter concludes nothing from a check that a node has not answered.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/alter.sh
. "$(dirname "$0")/lib/alter.sh"
test_begin
must cluster_start 2
must rows_table a 3

# cut_before PATTERN CHANGE: node2 ends the command's connection before it gets that statement.
cut_before() { alter_until "$1" 2 1 t.a "$2" && sql 2 "KILL USER app" && alter_signal CONT; }

must sql 2 "CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = $(node_port 1), MASTER_USER = 'app'; START SLAVE SQL_THREAD"
must cut_before SLAVES_RUNNING "MODIFY n BIGINT"
expect "no copy begins beside a replica that has not answered" alter_ends 3
expect "and the node is named" ctl_said "cannot look for running replicas on node2"
expect "the table is unchanged" defined 1 t.a '.n. int'
expect "and nothing is left" nothing_left
must sql 2 "STOP SLAVE; RESET SLAVE ALL"

must cut_before "WITH RECURSIVE" "ADD d DATETIME DEFAULT NOW()"
expect "a zone that was not read fences no table" alter_ends 3
expect "and the node is named" ctl_said "cannot read the server's time zone on node2"

must alter_until "WITH RECURSIVE" 2 1 t.a "ADD e DATETIME DEFAULT NOW()" --method=instant
sleep 6
must alter_signal CONT
expect "the query may take longer than --connect-timeout" alter_ends 0

must sql 1 "SET wsrep_on = OFF; USE mysql; INSERT INTO time_zone VALUES (9000, 'N'); INSERT INTO time_zone_name VALUES ('Own', 9000);
    INSERT INTO time_zone_transition_type VALUES (9000, 0, 3600, 0, 'OWN'); SET GLOBAL time_zone = 'Own'"
expect "a zone that a node does not know is refused" ctl_exits 4 1 alter t.a "ADD f DATETIME DEFAULT NOW()"
expect "as another zone" ctl_said "node2 does not show the local times"
