# An event runs on one node after an SST, although all nodes have one server_id and a binary log.
. "$(dirname "$0")/lib.sh"
without_switch
test_begin
NODE_CNF="log-bin=bin
log-slave-updates
server-id=1
event-scheduler=ON"
must cluster_prepare 2
must node_start 1 --wsrep-new-cluster
must client 1 <<'SQL'
CREATE DATABASE t; CREATE TABLE t.ticks (id SERIAL, node TEXT);
CREATE USER `o``dd@me`@'%'; CREATE ROLE owner;
CREATE EVENT t.tick ON SCHEDULE EVERY 1 SECOND DO INSERT INTO t.ticks (node) VALUES (@@wsrep_node_name);
CREATE DEFINER = owner EVENT t.by_role ON SCHEDULE EVERY 1 DAY STARTS NOW() + INTERVAL 1 DAY DO DO 1;
CREATE EVENT t.rests ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1;
SET NAMES latin1;
CREATE DEFINER = `o``dd@me`@'%' EVENT t.`a``b'c\` ON SCHEDULE AT NOW() + INTERVAL 1 DAY DO DO 1;
SQL
statuses() { sql "$1" "SELECT GROUP_CONCAT(status ORDER BY name) FROM mysql.event"; }
definitions() {
    sql "$1" "SELECT name, definer, originator, created, character_set_client, collation_connection, db_collation, on_completion, body
        FROM mysql.event ORDER BY 1"
}
ticks() { sql 1 "SELECT COUNT(*) FROM t.ticks"; }
ticks_on() {
    local wanted=$(($(ticks) + 3))
    wait_until 60 eval "[ \$(ticks) -ge $wanted ]" && sql 1 "SELECT GROUP_CONCAT(DISTINCT node) FROM t.ticks"
}

must node_start 2
expect_same "the joiner has disabled the enabled events" SLAVESIDE_DISABLED,SLAVESIDE_DISABLED,DISABLED,SLAVESIDE_DISABLED "$(statuses 2)"
expect_same "the donor has not" ENABLED,ENABLED,DISABLED,ENABLED "$(statuses 1)"
expect_same "only the donor runs them" node1 "$(ticks_on)"
expect_same "their definitions are equal" "$(definitions 1)" "$(definitions 2)"
expect_same "and the binary log has nothing of it" 0 "$(cat "$(node_dir 2)"/data/bin.0* | grep -ac 'DISABLE ON SLAVE\|mysql.event')"

must sql 2 "ALTER EVENT t.tick ENABLE"
must node_stop 2
must sql 1 "DELETE FROM t.ticks"
must node_start 2
expect_same "an event that is enabled there later outlasts a restart" node2 "$(ticks_on)"
