# shellcheck shell=bash
# Two nodes and an arbitrator. One node is out while the other one commits 50 rows and is then lost for good. One
# lockstepctl recover fetches the rows from the arbitrator, whether the survivor was stopped or evicted. One that was
# only cut off has kept its vote, and needs no command.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
test_begin
must with_plugin
NODES=2
must spaces_make 3
must cluster_start 2
must keys_table 1 t.k
must arbitrator_launch 3
must wait_until 30 arbitrator_counts 3 1
must tables_equal "1 2" t.k
uuid=$(status 1 wsrep_cluster_state_uuid)

commit_rows() { seq 50 | sed "s/.*/INSERT INTO t.k VALUES ('$1-&');/" | client 1; }
rows() { sql 2 "SELECT COUNT(*) FROM t.k WHERE k LIKE '$1-%'"; }
lose_node1() { node_kill 1 && node_wipe 1; }
is_whole_again() { node_start 1 && wait_until 30 arbitrator_counts 3 2 && tables_equal "1 2" t.k; }
# The start command asks this shell to launch the node, so that the test owns the process.
mkfifo "$LS_WORK/start"
recover_stopped() {
    local pid
    exits_with 0 ctl_recover 2 --yes --start-command="echo go >$LS_WORK/start" &
    pid=$!
    timeout 60 cat "$LS_WORK/start" >/dev/null && node_launch 2 --wsrep-new-cluster
    wait "$pid"
}

say "the survivor was cut off"
must space_cut 2
must wait_until 30 not_primary 2
must wait_until 30 cluster_has_size 1 2
must commit_rows tie
must lose_node1
must space_mend 2
expect "it serves with the arbitrator" node_wait 2
expect_same "and has all rows" 50 "$(rows tie)"
must is_whole_again

say "the survivor was evicted while it was cut off, and is still running"
id=$(status 2 wsrep_gcomm_uuid)
must space_cut 2
must sql 1 "SET GLOBAL wsrep_provider_options='evs.evict=$id'"
must wait_until 30 not_primary 2
must wait_until 30 cluster_has_size 1 2
must sql 1 "SET GLOBAL wsrep_provider_options='evs.evict='"
must commit_rows cut
must lose_node1
must space_mend 2
sees_arbitrator() { ctl 2 recover --dry-run --json 2>/dev/null >"$LS_WORK/ctl.out"; ctl_json '"arbitrator3" not in j["missing"]'; }
must eventually sees_arbitrator
must ctl_exits 0 2 recover --yes
must node_wait 2
expect_same "it has all rows" 50 "$(rows cut)"
expect "and takes writes" sql 2 "INSERT INTO t.k VALUES ('after the cut')"
must is_whole_again

say "the survivor was stopped"
must node_stop 2
must commit_rows stopped
log_mark 3
must lose_node1
must wait_until 30 log_adds 3 "primary = no"
must recover_stopped
expect "recover names the arbitrator" ctl_said "^If the arbitrator arbitrator3 is running, its later commits are fetched"
expect "and misses only the lost node" ctl_said "^Missing: node1\. "
must node_wait 2
expect_same "it has all rows" 50 "$(rows stopped)"
expect_same "in the same cluster" "$uuid" "$(status 2 wsrep_cluster_state_uuid)"
expect "the lost node is rebuilt from it" is_whole_again
