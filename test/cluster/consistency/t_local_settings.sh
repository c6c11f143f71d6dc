# No setting of the server keeps writes on one node. A replication filter, or an init_connect that writes, refuses the
# start. What is set at run time has no such effect, or its writes are refused.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 2
must keys_table 1 t.k
must node_stop 2

# refuses TEXT REGEX ARG...
refuses() {
    log_mark 2
    node_launch 2 "${@:3}"
    must ends_within 30 2
    expect "$1 refuses the start" log_adds 2 "The provider cannot start: $2"
}
refuses "a filter of the binary log" "the filter binlog_do_db would keep rows" --binlog_do_db=crm
refuses "one of replication" "the filter .* would also act" --replicate-wild-ignore-table='t.%'
# A series that has this option refuses it before it loads the provider.
refuses "a binary log in InnoDB" "binlog_storage_engine would keep rows|cannot be used with the --binlog-storage-engine" \
    --log-bin --loose-binlog-storage-engine=innodb
cnf=$(node_dir 2)/my.cnf
printf '[mysqld]\nreplicate_ignore_db = t\n' >>"$cnf"
refuses "one in the option file" "the filter replicate_ignore_db would also act"
sed -i 's/^replicate_ignore_db/source.&/' "$cnf"
login="INSERT INTO t.k VALUES (UUID())"
refuses "an init_connect that writes" "init_connect may write, by the INSERT in line 1" --init-connect="SET NAMES utf8mb4; $login"
script=$(node_dir 2)/init.sql
printf '%s\n' "SET GLOBAL max_connections = 123;" "SET wsrep_on=OFF;" "CREATE USER own;" >"$script"
must node_start 2 --init-file="$script" --init-connect="SET NAMES utf8mb4"
expect_same "an init_file that leaves replication runs on its node" "123 1" "$(sql 2 "SELECT @@max_connections, COUNT(*) FROM mysql.user WHERE user = 'own'" | xargs)"

must sql 2 "CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = 1; SET GLOBAL replicate_ignore_db = 't';
    SET GLOBAL wsrep_slave_threads = @@wsrep_slave_threads + 4"
for i in $(seq 12); do echo "CREATE TABLE t.new$i (id INT PRIMARY KEY); INSERT INTO t.k VALUES ('$i');"; done | must client 1 t
expect "the filter of a named source, or one set at run time, leaves the appliers alone" tables_equal "1 2" t.k t.new12

must sql 1 "CREATE USER guest@localhost$IDENTIFIED; GRANT SELECT, INSERT ON t.* TO guest@localhost; SET GLOBAL init_connect = \"$login\""
cannot_log_in() { ! client 1 --user=guest -e "DO 0" 2>/dev/null; }
log_mark 1
expect "the write of an init_connect that is set at run time is refused" cannot_log_in
expect "  and the log says why" wait_until 20 log_adds 1 "it comes from init_connect"
must sql 1 "SET GLOBAL init_connect = 'CREATE TEMPORARY TABLE t.own (id INT) ENGINE=InnoDB; INSERT INTO t.own VALUES (1)';
    GRANT CREATE TEMPORARY TABLES ON t.* TO guest@localhost"
expect_same "one to a temporary table is not" 1 "$(client 1 --user=guest -Ne "SELECT id FROM t.own")"

must sql 1 "SET GLOBAL wsrep_on = OFF"
must session_open early 1
must session early "SET @opened = 1"
# write_once_on [STATEMENT]: this connection is never idle between the switch and its write, so nothing has closed it.
write_once_on() {
    client 1 --delimiter=// -e \
        "${1:-DO 0}// BEGIN NOT ATOMIC WHILE NOT @@GLOBAL.wsrep_on DO DO SLEEP(0.05); END WHILE; INSERT INTO t.k VALUES ('outside'); END//" 2>&1 &
    is_waiting() { [ "$(sql 1 "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE STATE = 'User sleep'")" = 1 ]; }
    wait_until 20 is_waiting && sql 1 "SET GLOBAL wsrep_on = ON"
    wait
}
answer=$(write_once_on)
expect "a connection that was opened while the global wsrep_on was off cannot write" grep -q "Write from a new connection" <<<"$answer"
if [ "${PATCHES:-}" != no ]; then
    expect "  and an idle one is closed" wait_until 20 log_adds 1 "Closed connection [0-9]+: it was opened while the global wsrep_on was off"
    is_alone() { [ "$(sql 1 "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE USER = 'root'")" = 1 ]; }
    expect "  for good" wait_until 20 is_alone
fi
expect "nor can the one that has turned it off" grep -q "has turned that off" <<<"$(write_once_on "SET GLOBAL wsrep_on = OFF")"
must wait_until 20 sql 1 "INSERT INTO t.k VALUES ('new connection')"
expect "the nodes are equal" tables_equal "1 2" t.k
