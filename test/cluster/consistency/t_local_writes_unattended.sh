# No client need be there for the refusal of a write outside InnoDB: an event fails, and an asynchronous replica stops until its table is converted.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/async_source.sh"
NODE_CNF+=$'\nevent-scheduler=ON'
other_engines refuse
test_begin
[ "${PATCHES:-}" != no ] || test_skip "without patches the replica stops at the CREATE TABLE"
must cluster_start 2
must source_start 3
must source_follow slave_pos
both() { for i in 1 2; do sql $i "SET wsrep_sync_wait = 15; $1"; done | xargs; }
has_refused() { log_adds 1 "is not in InnoDB" || log_adds 2 "is not in InnoDB"; }

for format in STATEMENT ROW; do
    must sql 3 "CREATE TABLE t.$format (id INT PRIMARY KEY) ENGINE=MyISAM; SET binlog_format = $format; INSERT INTO t.$format VALUES (1), (2)"
    expect "the replica stops at a MyISAM row, in format $format" wait_until 30 replica_says "Slave_SQL_Running: No"
    expect "  and names the table" replica_says "Last_SQL_Error: .*'t.$format' is not in InnoDB"
    must sql 1 "ALTER TABLE t.$format ENGINE=InnoDB; START SLAVE"
    expect "  it goes on after the conversion" source_caught_up
    expect_same "  and all nodes have the rows" "2 2" "$(both "SELECT COUNT(*) FROM t.$format")"
done

must sql 3 "CREATE TABLE t.m (id INT) ENGINE=Aria"
must source_caught_up
log_mark 1 2
must sql 1 "CREATE EVENT t.fills ON SCHEDULE EVERY 1 SECOND DO INSERT INTO t.m VALUES (1)"
expect "an event's write is refused" wait_until 30 has_refused
expect_same "  on all nodes" "0 0" "$(both "SELECT COUNT(*) FROM t.m")"

must sql 1 "CREATE DATABASE site"
expect "a dump that drops its database is loaded" sql 1 "DROP DATABASE site; CREATE DATABASE site; CREATE TABLE site.a (id INT) ENGINE=MyISAM; INSERT INTO site.a VALUES (1)"
expect_same "  on all nodes" "1 1" "$(both "SELECT COUNT(*) FROM site.a")"
expect "another session's table is still refused" refused 1180 1 "CREATE TABLE site.b (id INT) ENGINE=MyISAM"
