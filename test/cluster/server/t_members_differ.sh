# shellcheck shell=bash
# An origin refuses just the statements that a member's server cannot apply. A node that meets one in its IST leaves with its data
# intact, and both ways that it advises bring it back.
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/server/lacking.sh
. "$(dirname "$0")/server/lacking.sh"
node_options "cluster.transparent=yes"
test_begin
must with_plugin
must lacking_server wsrep_user # so it runs without patches
NODE_CNF+=$'\n'$(LOCKSTEP_SERVER_PATCHES=no unpatched_settings | grep -v plugin-dir)
must cluster_prepare 3
must sed -i /^wsrep-sync-wait/d "$(node_dir 3)/my.cnf" # as join does on such a server
must node_start 1 --wsrep-new-cluster
must node_start 2
must lacking node_start 3
must keys_table 1 t.k
must sql 1 "CREATE USER ann$IDENTIFIED, bob$IDENTIFIED"

expect "a sequence with a cache is refused" fails_for "server of node3 cannot .*apply a CREATE SEQUENCE.*Add NOCACHE" 1 "CREATE SEQUENCE t.s"
expect "  and the advice works" sql 1 "CREATE SEQUENCE t.s NOCACHE; CREATE SEQUENCE t.z INCREMENT BY 0"
expect "so is a proxy grant" fails_for "server of node3 cannot .*apply GRANT PROXY.*wsrep_on=OFF" 2 "GRANT PROXY ON ann TO bob"
expect_same "  on every node" 0 "$(sql 2 "SELECT COUNT(*) FROM mysql.proxies_priv WHERE User = 'bob'")"
for i in 1 2 3; do expect "  and the advice works on node$i" sql $i "SET wsrep_on = OFF; GRANT PROXY ON ann TO bob"; done
must all_synced 1 2 3
expect "that member takes writes" sql 3 "INSERT INTO t.k VALUES ('taken')"
expect "its row names what it lacks" grep -q '"name":"node3".*"server_lacks":\["cached-sequences","proxy-grants"' \
    <<<"$(sql 1 "SHOW STATUS LIKE 'lockstep_member_row%'")"

has_left() { [ "$(status 3 wsrep_cluster_status)" = Disconnected ] && cluster_has_size 1 2; }
# misses SQL: node3 is absent for that statement, and comes back with the server that cannot apply it.
misses() {
    node_stop 3 && sql 1 "INSERT INTO t.k VALUES ('before $RANDOM'); $1; INSERT INTO t.k VALUES ('after $RANDOM')" && log_mark 1 3 &&
        lacking node_launch 3 && wait_until 60 log_adds 3 "This node leaves the cluster: its server lacks a patch"
}
expect "an absent member holds nothing up, and stops before what it cannot apply" misses "CREATE SEQUENCE t.cached"
must wait_until 30 has_left
expect "  without a vote" eval '! log_adds 1 "initiates vote" && ! log_adds 3 "Inconsisten"'
ctl 3 status >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err"
expect "  and status says why" ctl_said "lacks a patch, and cannot .*apply a CREATE SEQUENCE.*Its data are intact"
must node_stop 3
log_mark 3
must node_start 3
expect "with its former server it needs no SST" came_back_by_ist 3
expect "  and has the sequence" sql 3 "SELECT NEXTVAL(t.cached)"

expect "the same for a proxy grant" misses "GRANT PROXY ON bob TO ann"
must node_stop 3
must rm "$(node_dir 3)/data/grastate.dat"
expect "without grastate.dat it returns with the same server" lacking node_start 3
expect_same "  and has the grant" 1 "$(sql 3 "SELECT COUNT(*) FROM mysql.proxies_priv WHERE User = 'ann'")"
expect "the nodes are equal" tables_equal "1 2 3" t.k
