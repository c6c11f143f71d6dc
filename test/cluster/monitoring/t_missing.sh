# shellcheck shell=bash
# The cluster remembers a dead node through leader changes, SSTs and outages, and every tool names it until it returns or is
# removed. node4 is in no other node's wsrep_cluster_address.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
NODE_CNF=loose-plugin-wsrep-provider=ON # as MariaDB 11 has it by default
test_begin
must with_plugin
must cluster_start 3
NODES=4
must node_prepare 4
must node_start 4
must health_start 1
must keys_table 1 t.k

# misses I LIST: status on node I lists these pairs of name and reason, and exits accordingly.
misses() {
    ctl_exits "$([ -z "$2" ] && echo 0 || echo 1)" "$1" status --json &&
        ctl_json "sorted((m['name'], m['reason']) for m in j['missing']) == [$2] and j['expected_from'] == 'cluster'"
}
report() { exits_with 0 health_get 1 /health && ctl_json "$1"; }
must eventually misses 1 ""

say "  a crash"
node_kill 4
expect "status names the added node" eventually misses 2 "('node4', 'failed')"
expect "as an error with a code" ctl_json '[(p["level"], p["code"], p["node"]) for p in j["problems"]][0] == ("error", "missing", "node4")'
expect "and in its table" eval "ctl_exits 1 1 status && ctl_said '^node4 .*missing, failed'"
expect "doctor names it" eval "ctl_exits 1 1 doctor && ctl_said 'node4 is missing: it crashed'"
expect "verify is incomplete" ctl_exits 3 1 verify --json
expect "and names it" ctl_json 'j["result"] == "incomplete" and [n["node"] for n in j["nodes_left_out"]] == ["node4"]'
expect "unless the nodes are named" ctl_exits 0 1 verify --node "127.0.0.1:$(node_port 1)" --node "127.0.0.1:$(node_port 2)"
expect "tls status names it" eval "ctl_exits 1 1 tls status && ctl_said '^node4 +unknown .*is missing: it crashed'"
expect "conflicts is incomplete" eval "ctl_exits 1 1 conflicts && ctl_said 'node4: is missing'"
expect "unless the nodes are named" ctl_exits 0 1 conflicts --node "127.0.0.1:$(node_port 1)"
expect "migrate check is not ready" eval "ctl_exits 1 1 migrate check && ctl_said '^blocker +node4 is missing'"
expect "/health names it" eventually report 'j["up"] and not j["healthy"] and "summary" not in j and j["problems"][0]["title"] == "node4 is missing"'
expect "but the node stays in rotation" health_is 1 /health 200
expect "the metrics name it" grep -qx 'lockstep_member_missing{member="node4"} 1' <<<"$(health_get 1 /metrics)"

say "  a clean stop of the leader, and an SST"
leader=$(status 1 lockstep_leader)
leader=${leader#node}
other=$((leader % 3 + 1))
must node_stop "$leader"
expect "a clean stop is no crash" eventually misses "$other" "('node$leader', 'stopped'), ('node4', 'failed')"
expect "a removal that leaves no quorum is refused" ctl_exits 4 "$other" remove --yes "node$((other % 3 + 1))"
expect "with the reason" ctl_said "1 of the 3 other nodes would run"
node_wipe "$leader"
must node_start "$leader"
expect "a rebuilt node is the same node, and learns who is missing" eventually misses "$leader" "('node4', 'failed')"

say "  outages"
for i in 1 2 3; do node_kill "$i"; done
for i in 1 2 3; do node_launch "$i"; done
for i in 1 2 3; do must node_wait "$i" 120; done
expect "a crash of all nodes forgets nothing" eventually misses 3 "('node4', 'failed')"
for i in 3 2 1; do must node_stop "$i"; done
must node_start 1 --wsrep-new-cluster
expect "nor does a bootstrap" eventually misses 1 "('node2', 'stopped'), ('node3', 'stopped'), ('node4', 'failed')"
for i in 2 3; do must node_start "$i"; done
must eventually misses 1 "('node4', 'failed')"

say "  removals"
expect "an unknown name is refused" eval "ctl_exits 2 2 remove --yes node9 && ctl_said 'no node .node9.*node4'"
expect "remove asks first" ctl_exits 4 2 remove node4
expect "a dry run succeeds" ctl_exits 0 2 remove --dry-run node4
expect "a member cannot be forgotten" eval "! sql 2 \"SET GLOBAL wsrep_provider_options='cluster.forget=$(status 3 wsrep_gcomm_uuid)'\" 2>/dev/null"
expect "none of these changed anything" misses 2 "('node4', 'failed')"
expect "a dead node is removed" ctl_exits 0 2 remove --yes node4
expect "and the cluster is healthy" eventually misses 1 ""
expect "also in /health" eventually report 'j["healthy"] and j["summary"]["title"] == "All 3 nodes are synced"'
leader=$(status 1 lockstep_leader)
leader=${leader#node}
other=$((leader % 3 + 1))
expect "the running leader is removed, from its own machine" ctl_exits 0 "$leader" remove --yes --json "node$leader"
expect "as the JSON says" ctl_json 'j["removed"] and j["member"]'
expect "it takes no queries" wait_until 30 refused 1047 "$leader" "SELECT * FROM t.k"
expect "the rest is healthy, although wsrep_cluster_address lists it" eventually misses "$other" ""
expect "and has no note on nodes that it has removed" eventually eval "ctl_exits 0 $other status --json &&
    ctl_json 'j[\"size\"] == 2 and \"unused-address\" not in [p[\"code\"] for p in j[\"problems\"]]'"
expect "and takes writes" sql "$other" "INSERT INTO t.k VALUES ('after')"
expect "one of two is removed" ctl_exits 0 "$other" remove --yes "node$((other % 3 + 1))"
expect "the last one is not" eval "ctl_exits 4 $other remove --yes node$other && ctl_said 'no other data node'"
expect "and takes writes" wait_until 30 sql "$other" "INSERT INTO t.k VALUES ('alone')"
must rm "$(node_dir 4)/data/grastate.dat"
must node_start 4
expect "a removed node joins again as a new one" eventually misses 4 ""
