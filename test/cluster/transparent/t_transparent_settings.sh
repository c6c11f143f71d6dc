# shellcheck shell=bash
# cluster.transparent holds on servers with another default storage engine.
# shellcheck source=test/cluster/transparent/events.sh
. "$(dirname "$0")/transparent/events.sh"
NODE_CNF+="
default-storage-engine=Aria"
node_options "cluster.transparent=yes"
needs_patches "cluster.transparent"
test_begin
must with_plugin
must cluster_start 2
must move_writer 1
must runs_table 1

must sql 1 "CREATE EVENT t.once ON SCHEDULE AT NOW() + INTERVAL 1 SECOND ON COMPLETION PRESERVE $(notes once);
    CREATE EVENT t.hourly ON SCHEDULE EVERY 1 HOUR $(notes hourly); CREATE EVENT t.tick ON SCHEDULE EVERY 1 SECOND $(notes tick)"
must eventually has_run 1 once node1
must eventually has_run 1 hourly node1
must move_writer 2
expect_same "events move with the writer" node2 "$(next_runs 2 tick 4)"
expect_same "and no occurrence runs again" "node1 node1" "$(runs 2 once) $(runs 2 hourly)"
must sql 2 "DROP EVENT t.tick"

must sql 1 "SET default_storage_engine = InnoDB; CREATE SEQUENCE t.of_session"
must sql 1 "SET GLOBAL default_storage_engine = InnoDB"
must sql 1 "CREATE SEQUENCE t.of_server; CREATE TABLE t.of_table (id INT PRIMARY KEY)"
expect_same "sequences and tables have their origin's engine" InnoDB,InnoDB,InnoDB \
    "$(synced_sql 2 "SELECT GROUP_CONCAT(ENGINE) FROM information_schema.TABLES WHERE TABLE_NAME LIKE 'of%' AND TABLE_SCHEMA = 't'")"
expect "verify finds the nodes equal" ctl_exits 0 1 verify
