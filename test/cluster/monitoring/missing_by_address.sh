# shellcheck shell=bash
# Without the cluster's memory, the tools miss a node by wsrep_cluster_address and say so. A fenced cluster says by whom.
# Source it after lib.sh and ctl.sh, with three running nodes.

report() { exits_with 0 health_get 1 /health && ctl_json "$1"; }

headline_is_fence() { ctl_exits 1 2 status && [[ $(head -n 1 "$LS_WORK/ctl.out") == *": rejects all queries for a migration by app@"* ]]; }

# check_missing_by_address REASON: why the cluster does not remember its members.
check_missing_by_address() {
    local address
    address=$(node_host 3):$(node_group_port 3)
    must health_start 1
    expect "a whole cluster is healthy" eventually ctl_exits 0 1 status
    expect "with a note on what is not known" ctl_said "^note +A missing node is noticed only if it is in wsrep_cluster_address: $1"
    node_kill 3
    must cluster_wait_size 2 1 2
    expect "status misses a node" ctl_exits 1 1 status --json
    expect "by its address" ctl_json "[m['name'] for m in j['missing']] == ['$address'] and j['expected_from'] == 'wsrep_cluster_address'"
    expect "so does doctor" eval "ctl_exits 1 1 doctor && ctl_said '$address is missing'"
    expect "and verify" eval "ctl_exits 3 1 verify && ctl_said '$address is not compared'"
    expect "and tls status" eval "ctl_exits 1 1 tls status && ctl_said '^$address +unknown .*is missing'"
    expect "and migrate check" eval "ctl_exits 1 1 migrate check && ctl_said '^blocker +$address is missing'"
    expect "and /health" eventually report "j['up'] and not j['healthy'] and '$address' in j['missing'][0]['name']"
    expect "remove refuses, and says why" eval "ctl_exits 4 1 remove --yes node3 && ctl_said '$1'"
    must node_start 3
    must eventually ctl_exits 0 1 status
}

# check_fence TARGET
check_fence() {
    local state=--state=$LS_WORK/fence.json
    must ctl_exits 0 1 migrate fence --to "$1" --yes "$state"
    expect "status says first that the cluster is fenced, and by whom" headline_is_fence
    expect "and advises no recovery" eval "! ctl_said 'lockstepctl recover' >/dev/null"
    expect "in JSON too" ctl_exits 1 2 status --json
    expect "for each node" ctl_json 'j["fenced"] and [p["code"] for p in j["problems"] if p["level"] != "note"] == ["fenced"] * len(j["nodes"])'
    expect "so does doctor" eval "ctl_exits 1 2 doctor && ctl_said 'migration by app@'"
    expect "tls status does not take one node for all" eval "ctl_exits 1 2 tls status && ctl_said '^(node3|other nodes) '"
    expect "and /health" eventually report 'not j["up"] and "node1 rejects queries, because app@" in j["problems"][0]["title"]'
    must ctl_exits 0 1 migrate unfence --yes "$state"
    expect "afterwards it is healthy" eventually ctl_exits 0 2 status
    expect "also in /health" eventually report 'j["up"] and j["healthy"]'
}
