# A node is lost between a DDL statement and its clearance. The log alone decides, and all nodes end up equal.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
NODE_OPTIONS="evs.suspect_timeout=PT2S;"
must with_plugin
must spaces_make 3
must cluster_start 3
must sql 1 "CREATE DATABASE d; CREATE TABLE d.t (i INT PRIMARY KEY); CREATE TABLE d.u (i INT PRIMARY KEY AUTO_INCREMENT)"

rows() { for node; do sql "$node" "SET wsrep_sync_wait = 15; SELECT COUNT(*) FROM d.t"; done | paste -sd ' '; }
is_past() { [ "$(status "$1" lockstep_ordered_seqno)" -gt "$2" ]; }
is_out() { [ "$(status "$1" wsrep_cluster_status)" = Disconnected ]; }
restart() { node_stop "$1" && node_start "$1"; }

# Node 1 orders a TRUNCATE that it will refuse. Its turn comes with `proceed`: an earlier write waits for a lock.
order() {
    local seqno
    must sql 1 "INSERT IGNORE INTO d.t VALUES (1)"
    session_open blocker 1
    session_open client 1
    must session blocker "LOCK TABLES d.u READ"
    must session client "LOCK TABLES d.t READ"
    must sql 2 "INSERT INTO d.u VALUES ()"
    seqno=$(status 2 wsrep_last_committed)
    session_send client "TRUNCATE d.t"
    for node in 1 2 3; do must wait_until 20 is_past $node "$seqno"; done
}
proceed() { session blocker "UNLOCK TABLES"; }
finish() { session_close blocker; session_close client; }
# Not session_answer, which would wait for the end mark of a closed connection.
gets() { timeout 20 grep -qm 1 "^ERROR $1" <&"${LS_SESSION_OUT[client]}"; }

order
must node_kill 1
finish
must cluster_wait_size 2 2 3
expect_same "the origin crashes: the other nodes execute the statement" "0 0" "$(rows 2 3)"
must node_start 1
expect_same "  and so does the origin" 0 "$(rows 1)"

order
must space_cut 1
must proceed
expect "the origin is cut off: its client is disconnected, not told of a refusal" gets 1927
finish
expect "  the origin leaves" wait_until 20 is_out 1
expect "  and says why" log_says 1 "refused the DDL statement with seqno [0-9]+, but could not tell the other nodes in time"
must space_mend 1
must restart 1
expect_same "  after its SST the nodes are equal" "0 0 0" "$(rows 1 2 3)"

# Node 3 cannot wait for ever, and executes what the cluster skips.
cut_off_applier() {
    order
    log_mark 3
    must space_cut 3
    must proceed
    expect "another node is cut off: the client gets the refusal" gets 1099
    finish
    expect "  that node shows that it is non-primary" wait_until 20 not_primary 3
    expect "  having executed the statement" log_adds 3 "without its origin's clearance"
}
cut_off_applier
must space_mend 3
expect "  it leaves when it reads the refusal" wait_until 30 is_out 3
must restart 3
expect_same "  after its SST all nodes have the rows" "1 1 1" "$(rows 1 2 3)"

cut_off_applier
must node_stop 3
must space_mend 3
node_launch 3
expect "  its next process finds that out too" wait_until 30 log_adds 3 "but the statement's origin had refused it"
node_kill 3
must node_start 3
expect_same "  after its SST all nodes have the rows" "1 1 1" "$(rows 1 2 3)"
