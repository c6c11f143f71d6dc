# shellcheck shell=bash
# An instant change leaves all nodes equal: also where only some of them can make it instantly, and with a default that
# each node would compute for itself.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/alter.sh
. "$(dirname "$0")/lib/alter.sh"
ignoring_ddl_errors
test_begin
must cluster_start 2

contents() { ask "$1" "SHOW CREATE TABLE t.a; SELECT * FROM t.a ORDER BY id"; }
nodes_equal() { values_are '=' "$(contents 1)" "$(contents 2)"; }
# made_by METHOD NODE CHANGE
made_by() { ctl_exits 0 "$2" alter t.a "$3" --json && ctl_json "j['method'] == '$1'" && nodes_equal; }

# The hidden column of a dropped FULLTEXT index stays until a rebuild, which only node 1 gets.
uneven_table() {
    rows_table a 3 && sql 1 "ALTER TABLE t.a ADD FULLTEXT (s); ALTER TABLE t.a DROP INDEX s;
        SET SESSION wsrep_on = OFF; ALTER TABLE t.a FORCE"
}
must uneven_table
expect "another node has to rebuild the table" made_by instant 1 "ADD c INT AFTER id"
must uneven_table
expect "its own node would have to, and --method=instant refuses" ctl_exits 4 2 alter t.a "ADD c INT" --method=instant
expect "which changes no node" nodes_equal
expect "otherwise another method follows" made_by copy 2 "ADD c INT"

must rows_table a 3
must sql 2 "SET GLOBAL innodb_instant_alter_column_allowed = never"
expect "another node has instant changes turned off" made_by instant 1 "ADD c INT AFTER id"
must sql 2 "SET GLOBAL innodb_instant_alter_column_allowed = DEFAULT"

must rows_table a 3
expect "a time with a fraction" made_by instant 1 "ADD t TIMESTAMP(6) NOT NULL DEFAULT CURRENT_TIMESTAMP"
expect_silent "and no node is left uncompared" cat "$LS_WORK/ctl.err"
expect "one inside an expression" made_by instant 1 "ADD u DECIMAL(20, 6) DEFAULT UNIX_TIMESTAMP(NOW(6))"
for i in 1 2 3 4 5 6; do must ctl_exits 0 1 alter t.a "ADD t$i DATETIME(6) DEFAULT NOW(6)"; done
expect "several in one second" nodes_equal
expect "functions that all nodes compute alike" made_by instant 1 "ADD j JSON DEFAULT JSON_ARRAY(), ADD d DATE DEFAULT CURDATE()"
expect "a random value" made_by copy 1 "ADD r DOUBLE DEFAULT ('1' + RAND())"
expect "but not in a column that is only renamed" made_by instant 1 "RENAME COLUMN r TO q"
for default in "USER()" CURRENT_USER "(@@port)"; do
    expect "$default is refused" ctl_exits 4 1 alter t.a "ADD w VARCHAR(99) DEFAULT $default"
    expect "with the reason" ctl_said "may give each node other values"
    expect "and a warning of the plain statement" ctl_said "plain ALTER TABLE may leave the nodes with different rows"
done
for default in "(1 / 3)" "UTC_TIMESTAMP(3)"; do
    must ctl_exits 4 1 alter t.a "MODIFY n BIGINT, ADD w VARCHAR(99) DEFAULT $default" --method=online
    expect "$default gets that warning too" ctl_said "plain ALTER TABLE may leave the nodes with different rows"
done

must rows_table a 3
expect "a plain ALTER TABLE, which would give each node its own values, is refused" refused 1180 1 "ALTER TABLE t.a ADD u UUID DEFAULT UUID()"

must rows_table a 3
must sql 1 "ALTER TABLE t.a ADD UNIQUE (n), ADD INDEX (s)"
must node_stop 2
expect "a node is down" ctl_exits 0 1 alter t.a "DROP INDEX s" --json
expect "and is reported" ctl_json "len(j['not_compared']) == 1"
must ctl_exits 0 1 alter t.a "ADD d DATETIME DEFAULT NOW()"
expect "as is its unknown zone" ctl_said "reads each host's time zone"
log_mark 2
must node_start 2 --loose-alter-algorithm=INSTANT
expect "it needs no SST" came_back_by_ist 2
expect "its alter_algorithm does not count" made_by instant 1 "DROP INDEX n"
if [ "$(sql 2 "SET GLOBAL alter_algorithm = COPY; SHOW GLOBAL VARIABLES LIKE 'alter_algorithm'" | cut -f 2)" = COPY ]; then
    expect "unless it makes every change a copy" ctl_exits 4 1 alter t.a "ADD c INT" --method=instant
    must sql 2 "SET GLOBAL alter_algorithm = 'DEFAULT'"
fi

must rows_table a 3
must ask 2 "SELECT 1 FROM t.a; SET SESSION wsrep_on = OFF; ALTER TABLE t.a ADD c DATE"
expect "a statement that fails on another node is no success" ctl_exits 1 1 alter t.a "ADD c INT"
expect "and that node is named" ctl_said "another definition on node2"

must rows_table a 3
must sql 1 "CREATE USER here@localhost$IDENTIFIED; GRANT ALL ON *.* TO here@localhost"
expect "a node that refuses the account is no obstacle" ctl_exits 0 1 alter t.a "ADD c INT" --user=here --json
expect "but is reported" ctl_json "len(j['not_compared']) == 1"

must rows_table a 3
must node_stop 2
must node_start 2 --version=10.11.1-MariaDB
expect "a node of another version" made_by instant 1 "ADD b INT"
expect "is compared" ctl_json "j['not_compared'] == []"
must sql 2 "SET SESSION wsrep_on = OFF; ALTER TABLE t.a ADD c DATE"
expect "and a statement that fails there is no success either" ctl_exits 1 1 alter t.a "ADD c INT"

must rows_table a 3
must alter_until 'FOR SHOW CREATE' 2 1 t.a "ADD c INT"
node_kill 1
must alter_signal CONT
expect "nor is one after which its own node is gone" alter_ends 3
expect "which leaves the outcome open" ctl_said "may or may not have been made"
