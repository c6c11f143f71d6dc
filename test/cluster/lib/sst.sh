# For tests that watch or disturb an SST. Sourced after test_begin; needs with_plugin.
#
# fill_table NODE MIB          t.big, of about that size, whose rows compress to about a quarter
# transfer_is NODE EXPRESSION  the Python expression is true of lockstep_transfer_table, which is `t`
# health_transfer_is NODE EXPRESSION  the same of "transfer" in /health
# tls_nodes N                  prepares N nodes in namespaces, with TLS, and with port 4444 closed between them
# join_slowly NODE DONOR [ARG...]  launches a joiner on a narrow link, and returns in the middle of its SST
# shellcheck source=test/cluster/certs.sh
. "$(dirname "${BASH_SOURCE[0]}")/../certs.sh"

fill_table() {
    sql "$1" "CREATE DATABASE IF NOT EXISTS t; CREATE TABLE t.big (id INT PRIMARY KEY, b BLOB) ENGINE=InnoDB;
        INSERT INTO t.big SELECT seq, CONCAT(RANDOM_BYTES(900), REPEAT('x', 2700)) FROM t.seq_1_to_$(($2 * 256));
        FLUSH TABLES t.big FOR EXPORT"
}

json_is() { /usr/bin/python3 -c "import json, sys; t = json.loads(sys.stdin.read().strip() or 'null'); sys.exit(not (t and ($1)))"; }
transfer_is() { status "$1" lockstep_transfer_table | json_is "$2"; }
health_transfer_is() {
    health_get "$1" /health | /usr/bin/python3 -c 'import json, sys; print(json.dumps(json.load(sys.stdin).get("transfer")))' | json_is "$2"
}

tls_nodes() {
    local i
    authority ca && certificate node ca "$yesterday" "$next_month" && certs_done && spaces_make "$1" || return 1
    NODE_OPTIONS="$(tls node);$NODE_OPTIONS"
    # shellcheck disable=SC2034 # for scripts/lib
    LS_OWN_PORTS=yes
    cluster_prepare "$1" || return 1
    for i in $(seq "$1"); do
        space_filter "$i" iifname eth0 tcp dport 4444 drop || return 1
    done
}

has_table_part() { [ -n "$(find "$(node_dir "$1")/data/" -name big.ibd -size +1M 2>/dev/null)" ]; }

join_slowly() {
    local node=$1 donor=$2
    shift 2
    space_narrow "$node" 2mbit || return 1
    node_launch "$node" "--wsrep-sst-donor=node$donor," "$@"
    wait_until 120 has_table_part "$node"
}
