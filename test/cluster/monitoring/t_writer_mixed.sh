# With a node of 0.4.0 in the cluster, a writer that cannot commit hands over to one that can, and large transactions are paced.
# shellcheck shell=bash source=test/cluster/keeps_writer.sh
. "$(dirname "$0")/keeps_writer.sh"
test_begin
must "$LS_ROOT/scripts/build-release" 8ca7683f
must install -m 644 "$LS_ROOT/build/releases/8ca7683f/liblockstep.so" "$LS_WORK/old.so"
NODE_OPTIONS="cluster.format=6;"
OLD_PROVIDER=$LS_WORK/old.so proxied_cluster

# hands_over STALLED SUCCESSOR
hands_over() {
    must make_writer 1
    must hold 1 "$1"
    must sql "$2" "UPDATE t.big SET n = n + 1"
    expect "node$2 takes over, and not the stalled node$1" wait_until 20 uses "$2"
    must release 1 "$1"
    must tables_equal "1 2 3" t.big
}
hands_over 2 3
hands_over 3 2

say "  large transactions on the old node"
must hold 1 3
must sql 2 "UPDATE t.big SET n = n + 1"
expect "its other clients go on" commits 2 300
must sql 2 "UPDATE t.big SET n = n + 1"
expect "after a second one it pauses" wait_until 10 shows 2 lockstep_flow_control_by 'node[13]'
must release 1 3
expect "until they are applied" commits 2 50
expect "all nodes have the same rows" tables_equal "1 2 3" t.k t.big
