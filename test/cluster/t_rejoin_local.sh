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
    CREATE TABLE t.own (id INT PRIMARY KEY); CREATE TRIGGER t.g BEFORE DELETE ON t.own FOR EACH ROW SET @a = 1;
    CREATE PROCEDURE t.p() DO 1; CREATE TABLE t.imported LIKE t.own; CREATE TABLE t.exported LIKE t.own; INSERT INTO t.exported VALUES (1)"

# returns NODE TEXT: the node misses 500 keys, and logs how it catches up.
returns() {
    must node_stop "$1"
    must sql $(($1 % 3 + 1)) "UPDATE t.n SET n = n + 1"
    log_mark "$1"
    must node_start "$1"
    expect "node$1 rejoins by $2" log_adds "$1" "Rejoining by $2"
}
keeps() { returns "$1" "IST: an SST could lose what only this node has: $2"; }

# resets NODE: an SST, after which the node is known to have nothing of its own.
resets() {
    must node_stop "$1"
    must node_wipe "$1"
    must node_start "$1"
    for n in 1 2 3; do must wait_until 60 node_is_synced $n; done
    must test -e "$(node_dir "$1")/data/lockstep-replicated.dat"
}

for kind in MyISAM "Aria PARTITION BY HASH (id)"; do
    must sql 3 "CREATE TABLE t.m (id INT PRIMARY KEY) ENGINE=$kind; INSERT INTO t.m SELECT seq FROM t.seq_1_to_1000"
    keeps 3 "t/m"
    expect_same "the rows of $kind are there" 1000 "$(sql 3 "SELECT COUNT(*) FROM t.m")"
    must sql 3 "DROP TABLE t.m"
done
resets 3

must sql 3 "CREATE EVENT t.e ON SCHEDULE EVERY 1 DAY DO SET @a = 1"
node_kill 3
keeps 3 "mysql/event.MAI has events"
expect_same "the event is enabled" ENABLED "$(sql 3 "SELECT status FROM mysql.event WHERE name = 'e'")"
must sql 3 "DROP EVENT t.e"

say "with nothing of its own"
must sql 3 "CREATE TABLE t.x (id INT PRIMARY KEY); INSERT INTO t.x VALUES (1); ALTER TABLE t.x FORCE; ANALYZE TABLE t.x;
    TRUNCATE t.x; CREATE USER u; CREATE FUNCTION t.f() RETURNS INT DETERMINISTIC RETURN 1; DROP FUNCTION t.f; FLUSH TABLES"
returns 3 "SST: that is clearly faster"
for n in 1 2; do must wait_until 60 node_is_synced $n; done
for n in 1 2 3; do must test -e "$(node_dir $n)/data/lockstep-replicated.dat"; done

say "statements that the server does not replicate"
must sql 3 "ALTER PROCEDURE t.p SQL SECURITY INVOKER"
keeps 3 "it may have been changed"
resets 3
must sql 3 "INSERT INTO mysql.servers (Server_name) VALUES ('own')"
keeps 3 "it may have been changed"
resets 3
must sql 3 "FLUSH TABLES t.exported FOR EXPORT; system cp -p $(node_dir 3)/data/t/exported.ibd $LS_WORK; UNLOCK TABLES"
import="ALTER TABLE t.imported DISCARD TABLESPACE; system cp -p $LS_WORK/exported.ibd $(node_dir 3)/data/t/imported.ibd;
    ALTER TABLE t.imported IMPORT TABLESPACE"
must sql 3 "$import"
keeps 3 "it may have been changed"
expect_same "the imported row is there" 1 "$(sql 3 "SELECT id FROM t.imported")"
resets 3
must sql 3 "CREATE TABLE t.earlier LIKE t.own; $import; CREATE TABLE t.later LIKE t.own"
keeps 3 "it may have been changed"
expect_same "so is one that was imported between two DDL statements" 1 "$(sql 3 "SELECT id FROM t.imported")"
resets 3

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
