# shellcheck shell=bash
# A returning node takes the IST, however slow, if an SST could lose what only that node has.
SST=mariabackup
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
profile_without binlog "a node with a binary log never chooses an SST"
profile_without schema "nor does one with an event"
test_begin
NODE_OPTIONS="$NODE_OPTIONS;rejoin.apply_rate=1;rejoin.copy_rate=100M"
must cluster_start 3
must sql 1 "CREATE DATABASE t; CREATE TABLE t.n (id INT PRIMARY KEY, n INT) PARTITION BY HASH (id) PARTITIONS 2;
    INSERT INTO t.n SELECT seq, 0 FROM t.seq_1_to_500; CREATE VIEW t.v AS SELECT * FROM t.n; CREATE SEQUENCE t.s INCREMENT 0;
    CREATE TABLE t.own (id INT PRIMARY KEY); CREATE TRIGGER t.g BEFORE DELETE ON t.own FOR EACH ROW SET @a = 1"

# returns NODE TEXT: the node misses 500 keys, and logs how it catches up.
returns() {
    must node_stop "$1"
    must sql $(($1 % 3 + 1)) "UPDATE t.n SET n = n + 1"
    log_mark "$1"
    must node_start "$1"
    expect "node$1 rejoins by $2" log_adds "$1" "Rejoining by $2"
}
keeps() { returns "$1" "IST: an SST could lose what only this node has: $2"; }

for kind in MyISAM "Aria PARTITION BY HASH (id)"; do
    must sql 3 "CREATE TABLE t.m (id INT PRIMARY KEY) ENGINE=$kind; INSERT INTO t.m SELECT seq FROM t.seq_1_to_1000"
    keeps 3 "t/m"
    expect_same "the rows of $kind are there" 1000 "$(sql 3 "SELECT COUNT(*) FROM t.m")"
    must sql 3 "DROP TABLE t.m"
done

must sql 3 "CREATE EVENT t.e ON SCHEDULE EVERY 1 DAY DO SET @a = 1"
node_kill 3
keeps 3 "mysql/event.MAI has events"
expect_same "the event is enabled" ENABLED "$(sql 3 "SELECT status FROM mysql.event WHERE name = 'e'")"
must sql 3 "DROP EVENT t.e"

say "with nothing of its own"
returns 3 "SST: that is clearly faster"
for n in 1 2; do must wait_until 60 node_is_synced $n; done
for n in 1 2 3; do must test -e "$(node_dir $n)/data/lockstep-replicated.dat"; done

say "changes to InnoDB tables that bypass replication"
must sql 3 "SET STATEMENT wsrep_on = OFF FOR INSERT INTO t.own VALUES (3)"
keeps 3 "it may have been changed"
expect_same "the row is there" 3 "$(sql 3 "SELECT id FROM t.own")"

must sql 2 "SET wsrep_OSU_method = RSU; CREATE TABLE t.rsu (id INT PRIMARY KEY)"
keeps 2 "it may have been changed"
expect "the table is there" sql 2 "SELECT * FROM t.rsu"

must node_stop 1
node_launch 1 --wsrep-on=OFF --wsrep-provider=none
must wait_until 60 sql 1 "INSERT INTO t.own VALUES (1)" 2>/dev/null
keeps 1 "it may have been changed"
expect_same "the row from the run without the provider is there" 1 "$(sql 1 "SELECT id FROM t.own")"
expect "the replicated rows are the same" tables_equal "1 2 3" t.n
