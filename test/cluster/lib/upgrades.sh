# shellcheck shell=bash
# For tests that upgrade a cluster of an earlier release.
# shellcheck source=test/cluster/lib/streams.sh
. "$(dirname "${BASH_SOURCE[0]}")/streams.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "${BASH_SOURCE[0]}")/ctl.sh"
without_read_wait

# shellcheck disable=SC2034 # the tests read them
{
    PREVIOUS=a5b87ebf # 0.8.0, the release whose format this one speaks
    WAYS_OUT="stop all nodes, upgrade them and start them again.*run Lockstep 0.8.0 on all nodes.*lockstepctl upgrade-format"
    built=$(dirname "$ARBITRATOR")
}

# The earlier releases have no patches for MariaDB 11.4 and 12.3.
release_has_patches() { has_patches && [[ $(mariadbd --version) =~ Ver\ (10\.11|11\.8)\. ]]; }

# use_release COMMIT: sets `released` to the folder of its programs, and `old` to the argument that starts a node on it.
use_release() {
    must "$LS_ROOT/scripts/build-release" "$1"
    released=$LS_ROOT/build/releases/$1
    must install -m 644 "$released/liblockstep.so" "$LS_WORK/$1.so"
    old=--wsrep-provider=$LS_WORK/$1.so
    release_has_patches || NODE_CNF+=$'\n'$(LOCKSTEP_SERVER_PATCHES=no unpatched_settings | grep -v ^plugin-dir)
}

# release_launch: starts the prepared nodes on that release, with the tables t.k and t.s.
release_launch() {
    local i
    must node_start 1 "$old" --wsrep-new-cluster
    for i in $(seq 2 "$NODES"); do node_launch "$i" "$old"; done
    for i in $(seq 2 "$NODES"); do must node_wait "$i"; done
    must streams_table
    must keys_table 1 t.k
}

# cluster_of_release COMMIT [DISK_MB]: both of the above, with three nodes.
cluster_of_release() {
    local i
    use_release "$1"
    must cluster_prepare 3
    for i in 1 2 3; do [ -z "${2:-}" ] || must disk_make "$i" "$2"; done
    release_launch
}

# arbitrator_of FOLDER I: launches the arbitrator of $released or of $built.
arbitrator_of() { rm -f "$LS_WORK/arbitrator" && ARBITRATOR=$1/lockstep-arbitrator arbitrator_launch "$2"; }

raise() { sql "$1" "SET GLOBAL wsrep_provider_options='cluster.raise_format=$2'" 2>/dev/null; }
has_format() { [ "$(status "$1" lockstep_format)" = "$2" ]; }

# swap HOW NODE WRITER [ARG]: the node stops or crashes and starts again, while another one takes writes.
round=0
swap() {
    local how=$1 node=$2 writer=$3 load=l$((round += 1))
    shift 3
    load_start "$load" "$writer" t.k
    must load_grows "$load"
    log_mark "$node"
    must "node_$how" "$node"
    must node_start "$node" "$@"
    must load_grows "$load"
    load_stop "$load"
    expect "node$node is back by IST" came_back_by_ist "$node"
    expect "and has every acknowledged row" nothing_lost "$load" "$node" t.k
}

# changes NODE: DDL, an account, and rows with a sequence and a generated column, from that node. Call it once after a swap.
changes() {
    local db=d$round step=
    release_has_patches || step="INCREMENT BY 0" # such a node refuses a cached sequence with another step
    must sql "$1" "CREATE DATABASE $db; USE $db; CREATE USER $db IDENTIFIED BY 'secret'; CREATE SEQUENCE s $step;
        CREATE TABLE r (id INT PRIMARY KEY DEFAULT NEXTVAL(s), at TIMESTAMP, k TEXT UNIQUE, d DATE AS (DATE(at)) STORED, q DOUBLE AS (id / 7) STORED);
        SET time_zone = '+09:00'; INSERT INTO r (at) VALUES ('2026-01-01 01:00:00'); ALTER TABLE r ADD n INT, ALGORITHM=COPY; CREATE VIEW v AS SELECT id FROM r"
    expect "node$1's changes reach all nodes" tables_equal "1 2 3" "$db.r" mysql.global_priv
}
