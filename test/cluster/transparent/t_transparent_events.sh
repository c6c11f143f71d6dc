# shellcheck shell=bash disable=SC2016 # backticks are SQL's
# With cluster.transparent, an event runs on the writer wherever it was created or altered, and all nodes show its status.
# shellcheck source=test/cluster/transparent/events.sh
. "$(dirname "$0")/transparent/events.sh"
without_switch
test_begin
must with_plugin
must cluster_start 3
must move_writer 1
must runs_table 1
must sql 3 "CREATE EVENT t.old ON SCHEDULE EVERY 1 SECOND $(notes old);
    CREATE EVENT t.old_daily ON SCHEDULE EVERY 1 DAY $(notes old_daily); CREATE EVENT t.old_rests ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1"
expect_same "with the switch off, an event runs where it was created" node3 "$(next_runs 1 old 2)"
expect "and is disabled elsewhere" shows old SLAVESIDE_DISABLED 1 2
expect "there is no table of events" refused 1146 1 "SELECT * FROM mysql.lockstep_events"

must transparent_set yes 1 2 3
expect "an older event is enabled on all nodes" eventually shows old ENABLED 1 2 3
expect_same "and moves to the writer" node1 "$(next_runs 1 old 2)"
expect "so is one that is not due" eventually shows old_daily ENABLED 1 2 3
expect "a disabled one stays so" eventually shows old_rests DISABLED 1 2 3

must sql 2 "CREATE EVENT t.daily ON SCHEDULE EVERY 1 DAY $(notes daily); CREATE EVENT t.monthly ON SCHEDULE EVERY 1 QUARTER $(notes monthly)"
expect "a new event runs at once, as on a single server" eventually has_run 1 daily node1
expect "also one that counts in months" eventually has_run 1 monthly node1
must sql 2 "SET time_zone = '+05:30'; SET @due = NOW() + INTERVAL 2 SECOND;
    EXECUTE IMMEDIATE CONCAT('CREATE EVENT t.yearly ON SCHEDULE EVERY 1 YEAR STARTS ', QUOTE(@due), \" $(notes yearly)\")"
expect "and one in another time zone" eventually has_run 1 yearly node1

must sql 3 "ALTER EVENT t.old DISABLE"
expect "DISABLE holds on all nodes" eventually shows old DISABLED 1 2 3
count=$(run_count 1 old)
must sql 2 "ALTER EVENT t.old COMMENT 'rests'; CREATE EVENT IF NOT EXISTS t.old ON SCHEDULE EVERY 1 SECOND DO DO 1;
    CREATE EVENT t.tick ON SCHEDULE EVERY 1 SECOND $(notes tick)"
expect_same "an event of another node runs on the writer" node1 "$(next_runs 1 tick 3)"
expect_same "a statement without a status enables nothing" "$count" "$(run_count 1 old)"
must sql 3 "ALTER EVENT t.tick RENAME TO t.tock"
expect_same "nor does it disable anything" node1 "$(next_runs 1 tick 2)"
must sql 2 "CREATE OR REPLACE EVENT t.tock ON SCHEDULE EVERY 1 SECOND DISABLE $(notes never); ALTER EVENT t.old ENABLE"
expect_same "ENABLE works on any node" node1 "$(next_runs 1 old 2)"
must sql 1 "ALTER EVENT t.daily DISABLE ON SLAVE"
expect "DISABLE ON SLAVE stays as it is" shows daily SLAVESIDE_DISABLED 1 2 3
must sql 2 "ALTER EVENT t.daily ENABLE"

for count in 1 2 3; do
    must sql "$count" "CREATE EVENT t.job ON SCHEDULE AT NOW() $(notes job)"
    expect "a one-time event of node$count runs" eventually has_runs 1 job "$count"
    expect "and is dropped everywhere" eventually shows job gone 1 2 3
done
must sql 2 "CREATE EVENT t.kept ON SCHEDULE AT NOW() + INTERVAL 1 SECOND ON COMPLETION PRESERVE $(notes kept);
    CREATE EVENT t.past ON SCHEDULE AT '2001-01-01' ON COMPLETION PRESERVE $(notes never);
    CREATE EVENT t.ends ON SCHEDULE EVERY 2 SECOND STARTS NOW() + INTERVAL 2 SECOND ENDS NOW() + INTERVAL 5 SECOND $(notes ends)"
expect "one that is preserved ends disabled" eventually shows kept DISABLED 1 2 3
expect "one with an end is dropped after it" eventually shows ends gone 1 2 3

must client 2 <<'SQL'
CREATE USER `o``dd`@'%'; GRANT ALL ON t.* TO `o``dd`@'%'; SET NAMES latin1, sql_mode = ORACLE;
CREATE DEFINER = `o``dd`@'%' EVENT t.`ü``b'c\` ON SCHEDULE EVERY 1 DAY DO INSERT INTO t.runs (event, node) VALUES ('odd', @@character_set_client || '');
SQL
expect "an event keeps its account, character set and sql_mode" eventually has_run 1 odd latin1
dump() { mariadb-dump --no-defaults --user=root --socket="$(node_dir "$1")/sock" --events --no-data --compact t | grep -av AUTO_INCREMENT=; }
dumps_equal() { [ "$(dump 1)" = "$(dump 2)" ] && [ "$(dump 1)" = "$(dump 3)" ] && dump 3 | grep -aq 'EVENT `old`.* ENABLE'; }
expect "all nodes give the same dump" eventually dumps_equal

must move_writer 2
expect_same "events move with the writer" node2 "$(next_runs 2 old 2)"
expect "status finds nothing" eventually ctl_exits 0 1 status
must sql 2 "SET GLOBAL event_scheduler = OFF"
expect "it warns of a writer without a scheduler" eval "ctl_exits 1 1 status && ctl_said 'event_scheduler is not ON on the writer node2'"
must sql 1 "CREATE EVENT t.waits ON SCHEDULE AT NOW() $(notes waits)"
must move_writer 3
expect "a one-time event has waited for a writer that runs it" eventually has_run 3 waits node3
expect "another node without one is a note" eval "ctl_exits 0 1 status && ctl_said 'if node2 becomes the writer'"
ctl 1 doctor >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err"
expect "doctor has the advice" ctl_said "Set event_scheduler=ON on every voter"
must sql 2 "SET GLOBAL event_scheduler = ON"
expect "which ends that" eval "ctl_exits 0 1 status && ! grep event_scheduler '$LS_WORK/ctl.out'"

must transparent_set no 1 2 3
must sql 1 "ALTER EVENT t.old COMMENT 'off'; CREATE EVENT t.own ON SCHEDULE EVERY 1 SECOND $(notes own)"
expect_same "with the switch off again, a shared event stays with the writer" node3 "$(next_runs 3 old 2)"
expect_same "and a new one with its node" node1 "$(next_runs 3 own 2)"

expect_same "each occurrence has run once" "node3 node1 node1 node1 node1,node1,node1 node1 node1,node1 node3 none" \
    "$(for event in old_daily daily monthly yearly job kept ends waits never; do runs 1 $event; done | xargs)"
expect "verify finds the nodes equal" ctl_exits 0 1 verify
must sql 2 "DROP DATABASE t"
has_no_rows() { [ "$(synced_sql 1 "SELECT COUNT(*) FROM mysql.lockstep_events WHERE db = 't'")" = 0 ]; }
expect "dropped events leave no rows" eventually has_no_rows
