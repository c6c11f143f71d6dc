# shellcheck shell=bash
# No node is voted out for a statement that changes no replicated data, for a warning, or for the error of an event's body.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
without_switch
test_begin
must cluster_start 3
must sql 1 "CREATE DATABASE t; CREATE TABLE t.k (id INT AUTO_INCREMENT PRIMARY KEY); INSERT INTO t.k VALUES (1)"

# A node that has left is restarted, so that the next case says something too.
all_stay() {
    local i
    expect "  and all nodes stay" eval 'sql 2 "INSERT INTO t.k VALUES ()" && tables_equal "1 2 3" t.k && cluster_has_size 2 3'
    for i in 1 2 3; do
        node_is_synced $i || { must node_stop $i && must node_start $i; }
    done
}
on_all() { local i && for i in 1 2 3; do sql $i "$1" || return 1; done; }

for node in 1 3; do
    slow="$(node_dir $node)/data/slow.log"
    must sql $node "SET GLOBAL slow_query_log_file = '$slow', GLOBAL slow_query_log = ON"
    must chmod 0 "$slow"
    sql 1 "FLUSH SLOW LOGS" >/dev/null 2>&1
    expect "FLUSH SLOW LOGS fails on node$node" wait_until 20 grep -q "slow.log.*13" "$(node_log $node)"
    must rm "$slow"
    all_stay
    must sql $node "SET GLOBAL slow_query_log = OFF"
done

for statement in "ALTER TABLE mysql.slow_log ENGINE=MyISAM" "RENAME TABLE mysql.slow_log TO mysql.slow_log_old"; do
    must on_all "SET GLOBAL log_output = 'TABLE', GLOBAL slow_query_log = ON"
    expect "$statement succeeds where the log is off" sql 1 "SET GLOBAL slow_query_log = OFF; $statement"
    all_stay
done
must on_all "SET GLOBAL slow_query_log = OFF"

must sql 1 "SET GLOBAL event_scheduler = ON; CREATE EVENT t.once ON SCHEDULE AT NOW() + INTERVAL 1 SECOND DO INSERT INTO t.k VALUES (1)"
expect "the body of a one-time event fails" wait_until 30 log_says 1 "Event Scheduler: .*Duplicate entry"
has_no_event() { [ "$(sql "$1" "SELECT COUNT(*) FROM mysql.event WHERE name = 'once'")" = 0 ]; }
expect "  the event is dropped" wait_until 20 eval 'has_no_event 1 && has_no_event 2'
all_stay

# With sql_notes=OFF the origin alone has no note on the missing column.
must sql 1 "CREATE TABLE t.twice (id INT PRIMARY KEY, k INT); INSERT INTO t.twice VALUES (1, 1), (2, 1)"
expect "a statement fails after a note that only the appliers have" refused 1062 1 "SET sql_notes = OFF; ALTER TABLE t.twice DROP IF EXISTS none, ADD UNIQUE (k)"
all_stay
if [ "${PATCHES:-}" != no ]; then
    must sql 1 "SET GLOBAL wsrep_provider_options = 'cluster.other_engines=convert'"
    converts() { [[ $(sql 1 "CREATE OR REPLACE TABLE t.m (id INT PRIMARY KEY) ENGINE=MyISAM; SHOW WARNINGS") == *1266* ]]; }
    must wait_until 30 converts
    expect "or after a warning that only its origin has" refused 1050 1 "CREATE TABLE t.m (id INT PRIMARY KEY) ENGINE=MyISAM"
    all_stay
fi

expect "a mistake with an error of no known class fails" refused 1090 1 "ALTER TABLE t.twice DROP id, DROP k"
all_stay
expect "so does one that has changed an account first" refused 1133 1 "CREATE USER a; SET sql_mode = NO_AUTO_CREATE_USER; GRANT SELECT ON t.* TO a, nobody"
all_stay
