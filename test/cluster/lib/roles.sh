# shellcheck shell=bash
# What the tests of replicas share. Source it after lib.sh.

# set_role NODE voter|replica: its option file says so from now on.
set_role() { NODE_OPTIONS="${NODE_OPTIONS}node.role=$2;" node_configure "$1"; }

# replicas_start VOTERS NODES: the nodes after the first VOTERS are replicas.
replicas_start() {
    local i
    with_plugin && cluster_prepare "$2" || return 1
    for i in $(seq $(($1 + 1)) "$2"); do set_role "$i" replica; done
    cluster_launch
}

role_is() { [ "$(status "$1" lockstep_role)" = "$2" ]; }

# takes_no NODE STATEMENT: the client is told that the node is a replica.
takes_no() {
    local said
    said=$(sql "$1" "$2" 2>&1)
    [[ $said = *"ERROR 1180 "*"This node is a replica"* ]] || { say "    $said" && return 1; }
}

# lead_from OTHER NODE: of these two voters, NODE leads.
lead_from() {
    sql "$1" "SET GLOBAL wsrep_desync=ON" && wait_until 30 leads "$2" && sql "$1" "SET GLOBAL wsrep_desync=OFF" && node_wait "$1"
}

safe_to_bootstrap() { sed -n 's/^safe_to_bootstrap: *//p' "$(node_dir "$1")/data/grastate.dat"; }
