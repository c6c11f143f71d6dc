# With server.patches=no and wsrep_gtid_mode, a crash of all nodes repeats no GTID, and the warning's advice continues the domain.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
node_options "server.patches=no"
NODES=1
NODE_CNF=$'log-bin=bin\nlog-slave-updates\nserver-id=1\nwsrep-gtid-mode=ON\nwsrep-gtid-domain-id=100\ngtid-domain-id=21'
must cluster_start 1
must keys_table 1 t.k
last_number() { sql 1 "SELECT @@gtid_binlog_pos" | sed -n 's/.*100-1-\([0-9]*\).*/\1/p'; }

must sql 1 "INSERT INTO t.k VALUES ('a'); INSERT INTO t.k VALUES ('b')"
before=$(last_number)
node_kill 1
must node_start 1
must sql 1 "INSERT INTO t.k VALUES ('c')"
expect_same "no GTID is used again" "$before" "$(last_number)"
expect "a warning says so" log_says 1 "cannot continue the GTIDs of domain 100"
advice=$(grep "cannot continue the GTIDs" "$(node_log 1)" | grep -o "'SET [^']*'" | tr -d "'" | paste -sd ';')
must sql 1 "$advice; INSERT INTO t.k VALUES ('d'); INSERT INTO t.k VALUES ('e')"
expect_same "after its advice the numbers go on" $((before + 2)) "$(last_number)"
