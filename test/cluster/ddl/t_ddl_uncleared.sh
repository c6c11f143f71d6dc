# A node is lost between a held DDL statement and its clearance. The log alone decides, and all nodes end up equal.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
NODE_OPTIONS="evs.suspect_timeout=PT3S;"
must gcc -shared -fPIC -o "$LS_WORK/hold_ddl.so" shims/hold_ddl.c
NODE_PRELOAD=$LS_WORK/hold_ddl.so
must with_plugin
must spaces_make 3
must cluster_start 3
must sql 1 "CREATE DATABASE d; CREATE TABLE d.t (i INT PRIMARY KEY); CREATE TABLE d.u (i INT PRIMARY KEY AUTO_INCREMENT)"

rows() { for node; do sql "$node" "SET wsrep_sync_wait = 15; SELECT COUNT(*) FROM d.t"; done | paste -sd ' '; }
all_synced() { for node; do must node_wait "$node" 90; done; }
hold_file() { echo "$(node_dir "$1")/data/hold_ddl"; }

# order NODE LOCK: it orders a TRUNCATE, which it will refuse under READ. It stands before it begins until `proceed`.
order() {
    must sql "$1" "INSERT IGNORE INTO d.t VALUES (1), (2), (3)"
    session_open client "$1"
    must session client "LOCK TABLES d.t $2"
    touch "$(hold_file "$1")"
    session_send client "TRUNCATE d.t"
    must wait_until 20 test -e "$(hold_file "$1").reached"
}
proceed() { rm -f "$(hold_file "$1")"*; }
# Not session_answer, which would wait for the end mark of a closed connection.
gets() { timeout 60 grep -qm 1 "^ERROR $1" <&"${LS_SESSION_OUT[client]}"; }

order 1 WRITE
expect "the origin hangs: the other nodes commit" sql 2 "INSERT INTO d.u VALUES ()"
expect_same "  without the statement" "3 3" "$(rows 2 3)"
proceed 1
expect_silent "  the origin orders it again" session_answer client
session_close client
expect_same "  and all nodes execute it" "0 0 0" "$(rows 1 2 3)"

order 1 READ
must space_cut 1
proceed 1
expect "the origin is cut off: its client gets an error" gets "1[012]"
must node_kill 1
session_close client
must space_mend 1
must node_start 1
expect_same "  and when it has crashed and returned, no node has changed" "3 3 3" "$(rows 1 2 3)"

# The origin has executed the statement, and is cut off before it can say so.
must sql 1 "INSERT IGNORE INTO d.t VALUES (1), (2), (3)"
session_open client 1
must session client "LOCK TABLES d.t WRITE"
echo "./d/t.ibd" >"$(hold_file 1)"
session_send client "TRUNCATE d.t"
must wait_until 20 test -e "$(hold_file 1).reached"
must space_cut 1
proceed 1
must cluster_wait_size 2 2 3
left=$(rows 2)
if [ "$left" = 3 ]; then # else it had said "execute" before the cut
    expect "the origin is cut off while it executes: its client is disconnected" gets 1927
fi
session_close client
must space_mend 1
if [ "$left" = 3 ]; then
    expect "  the origin leaves when it reads the decision" ends_within 60 1
    : >"$(node_log 1)" # the abort is no crash
    : >"$(node_dir 1)/output"
    node_launch 1
fi
all_synced 1
expect_same "  and the nodes are equal" "$left $left $left" "$(rows 1 2 3)"

# Node 3 hears of a statement, and is cut off before it is decided.
cut_off_applier() {
    must sql 2 "SET GLOBAL wsrep_provider_options = 'pc.weight=2'"
    order 1 READ
    log_mark 3
    must space_cut 3
    proceed 1
    expect "another node is cut off: the client gets the refusal" gets 1099
    session_close client
    expect "  that node shows that it is non-primary" wait_until 30 not_primary 3
    expect_same "  and has not guessed" 3 "$(sql 3 "SET wsrep_on = OFF; SELECT COUNT(*) FROM d.t")"
}
cut_off_applier
must space_mend 3
all_synced 3
expect "  it returns without an SST" came_back_by_ist 3
expect_same "  and all nodes have the rows" "3 3 3" "$(rows 1 2 3)"
cut_off_applier
expect "  it can be stopped" node_stop 3
must space_mend 3
must node_start 3
expect "  and returns without an SST" came_back_by_ist 3
expect_same "  and all nodes have the rows" "3 3 3" "$(rows 1 2 3)"

must sql 2 "SET GLOBAL wsrep_provider_options = 'pc.weight=1'"
must node_stop 3
must cluster_wait_size 2 1 2
leader=$(status 1 lockstep_leader | tr -dc 0-9)
order "$leader" READ
log_mark 1 2
must space_cut "$leader"
proceed "$leader"
for node in 1 2; do expect "two members lose each other: node$node is non-primary" wait_until 30 not_primary $node; done
expect "  the client gets an error" gets "1[012]"
session_close client
must space_mend "$leader"
all_synced 1 2
expect "  both return without an SST" came_back_by_ist 1 2
expect_same "  with the rows" "3 3" "$(rows 1 2)"
