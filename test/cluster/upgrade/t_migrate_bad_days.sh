# Migrations that do not go by the book: called off, interrupted half-way through the isolation, with an open streaming transaction,
# with weights that rule the isolation out, and with Galera nodes that are behind or ahead of the bootstrap node.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/migrate.sh"
test_begin
NODE_CNF=$'log-bin=bin\nlog-slave-updates\nwsrep-gtid-mode=ON\nwsrep-gtid-domain-id=100'
must cluster_prepare 3
for i in 1 2 3; do must use_galera "$i"; done
must cluster_launch
must keys_table 1 t.k
must mark_files 1 2 3
has_fragments() { [ "$(sql 1 "SELECT COUNT(*) FROM mysql.wsrep_streaming_log")" -gt 0 ]; }

sql 2 "SET wsrep_trx_fragment_size=1; BEGIN; INSERT INTO t.k VALUES ('open'); SELECT SLEEP(300)" >/dev/null 2>&1 &
must wait_until 30 has_fragments
expect "the fence ends an open streaming transaction" migrate 0 fence --to lockstep --yes
expect "the migration can be called off" migrate 0 unfence --yes
expect "and clients write again" sql 3 "INSERT INTO t.k VALUES ('after unfence')"
expect_same "the open transaction is rolled back" 0 "$(sql 2 "SELECT COUNT(*) FROM t.k WHERE k = 'open'")"

# node1 has quorum by itself, so the nodes stop one after the other.
must sql 1 "SET GLOBAL wsrep_provider_options='pc.weight=5'"
weighs_seven() { [ "$(status 1 wsrep_cluster_weight)" = 7 ]; }
must wait_until 30 weighs_seven
must migrate 0 fence --to lockstep --yes --json
expect "with such weights the nodes stop in turn" ctl_json 'not j["isolated"] and len(j["steps"]) == 5'
must follow_steps lockstep
expect "and need no SST" kept_files 1 2 3
for i in 2 3; do expect "node$i says why" log_says "$i" "only views lie between"; done
for i in 1 2 3; do must sql "$i" "INSERT INTO t.k VALUES ('lockstep $i')"; done
gtid() { sql "$1" "SET SESSION wsrep_sync_wait=15; SELECT @@gtid_binlog_pos FROM t.k LIMIT 1"; }
for i in 2 3; do expect_same "node$i goes on with the same GTID" "$(gtid 1)" "$(gtid "$i")"; done

# As if the fence had been interrupted when only node3 was isolated: the other two make a view.
must migrate 0 fence --to galera --yes
for i in 1 2 3; do must sql "$i" "SET GLOBAL wsrep_provider_options='gmcast.isolate=0'"; done
must cluster_wait_size 3 1 2 3
must sql 3 "SET GLOBAL wsrep_provider_options='gmcast.isolate=1'"
must cluster_wait_size 2 1 2
must migrate 0 fence --to galera --yes --json
expect "a repeated fence brings all three to one position" ctl_json 'j["isolated"] and len(j["steps"][0]["nodes"]) == 3'
must follow_steps galera
expect "back under Galera without an SST" kept_files 1 2 3

# node3 misses a write-set. node1 stops next, and is bootstrapped although node2 has written more.
must node_stop 3
must sql 1 "INSERT INTO t.k VALUES ('node3 lacks this')"
must node_stop 1
must sql 2 "INSERT INTO t.k VALUES ('only node2 has this')"
must node_stop 2
for i in 1 2 3; do must run_switch "$i" lockstep; done
must sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' "$(node_dir 1)/data/grastate.dat"
must node_start 1 --wsrep-new-cluster
must sql 1 "INSERT INTO t.k VALUES ('under the same seqno')"
log_mark 2 3
node_launch 2
expect "the node that is ahead keeps its commit" ends_within 60 2
discard=$(grep -o 'log.discard=[0-9a-f:-]*' "$(node_log 2)" | tail -n 1)
must sed -i "s#gcache.size=#$discard;&#" "$(node_dir 2)/my.cnf"
for i in 2 3; do must node_start "$i"; done
expect "once that is named, it says why it needs an SST" log_adds 2 "IST is not possible.*it has diverged"
expect "so does the one that is behind" log_adds 3 "IST is not possible.*the bootstrap node had write-sets that this node lacks"
expect "the same rows everywhere" tables_equal "1 2 3" t.k
