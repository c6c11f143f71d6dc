# With server.patches=no and wsrep_gtid_mode, a crash of all nodes repeats no GTID, and the domain goes on.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
node_options "server.patches=no"
NODES=1
NODE_CNF=$'log-bin=bin\nlog-slave-updates\nserver-id=1\nwsrep-gtid-mode=ON\nwsrep-gtid-domain-id=100\ngtid-domain-id=21'
must cluster_start 1
must keys_table 1 t.k
last_number() { sql 1 "SELECT @@gtid_binlog_pos" | sed -n 's/.*100-1-\([0-9]*\).*/\1/p'; }

write() { sql 1 "INSERT INTO t.k VALUES (UUID())"; }
crash_and_write() { node_kill 1; node_start 1 && write; }
has_set_counter() { log_says 1 "setting the server's counter to 100-"; }

say "  InnoDB has the last commit on its disk"
must write
must sql 1 "FLUSH LOCAL ENGINE LOGS"
before=$(last_number)
must crash_and_write
expect_same "the numbers go on" $((before + 1)) "$(last_number)"

# InnoDB writes its log once a second, and may come before the crash. Then the numbers go on again.
say "  only the binary log has it"
for _ in 1 2 3 4 5 6; do
    must write
    before=$(last_number)
    must crash_and_write
    expect_same "the numbers go on" $((before + 1)) "$(last_number)"
    ! has_set_counter || break
done
expect "the node has set the counter that the server had lost" has_set_counter
