# shellcheck shell=bash
# An asynchronous replica gets each online or fenced change once: when it moves to another node, and when that node logs no
# updates of other nodes. The replica, node3, is no member.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/alter.sh
. "$(dirname "$0")/lib/alter.sh"
test_begin
NODE_CNF=$(printf '%s\n' log-bin=bin log-slave-updates wsrep-gtid-mode=ON wsrep-gtid-domain-id=7 server-id=1 sync-binlog=1)
must cluster_prepare 2
must node_start 1 --wsrep-new-cluster --gtid-domain-id=71
must node_start 2 --gtid-domain-id=72
must node_prepare 3
node_launch 3 --wsrep-on=OFF --wsrep-provider=none --wsrep-gtid-mode=OFF --server-id=33 --slave-parallel-threads=2 --gtid-strict-mode
answers() { sql 3 "DO 0" 2>/dev/null; }
must wait_until 60 answers
must sql 1 "CREATE USER replica; GRANT REPLICATION SLAVE ON *.* TO replica"
must sql 3 "SET GLOBAL gtid_slave_pos = '$(ask 1 "SELECT @@gtid_binlog_pos")'"
must rows_table a 10

follow() {
    sql 3 "STOP SLAVE; CHANGE MASTER TO MASTER_HOST='$(node_host "$1")', MASTER_PORT=$(node_port "$1"), MASTER_USER='replica',
        MASTER_USE_GTID=slave_pos, MASTER_CONNECT_RETRY=1, MASTER_SSL=0, MASTER_SSL_VERIFY_SERVER_CERT=0; START SLAVE"
}
contents() { sql "$1" "SHOW CREATE TABLE t.a; SELECT * FROM t.a ORDER BY id" 2>&1; }
is_like() { [ "$(contents 3)" = "$(contents "$1")" ]; }
# follows NODE: the replica gets a further write of that node.
follows() {
    sql "$1" "UPDATE t.a SET n = n + 1" && wait_until 30 is_like "$1" && return 0
    client 3 -e 'SHOW SLAVE STATUS\G' | grep 'Error:'
    return 1
}

must follow 1
must ctl_exits 0 2 alter t.a "ADD INDEX (n)" --method=online
expect "the replica gets an online change" follows 1
must follow 2
expect "and not again from the next node" follows 2
must ctl_exits 0 1 alter t.a "MODIFY n DOUBLE, ADD at DATETIME(6) DEFAULT NOW(6)"
expect "a fenced change gives it the same values" follows 2
must follow 1
expect "and it moves back" follows 1

must node_stop 2
must node_start 2 --log-slave-updates=OFF --wsrep-gtid-mode=OFF
must sql 2 "FLUSH LOCAL BINARY LOGS"
must ctl_exits 0 2 alter t.a "ADD INDEX by_s (s)" --method=online
expect_same "a node that logs only its own writes logs the change once" 1 \
    "$(sql 2 "SHOW BINLOG EVENTS IN '$(sql 2 "SHOW MASTER STATUS" | cut -f 1)'" | grep -c "INDEX by_s")"
