# On slow disks, what a client has read on the writer survives power cuts of all nodes, and a causal read on another node sees it.
# With commit.early=yes the second promise holds too.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must gcc -D_GNU_SOURCE -shared -fPIC -o "$LS_WORK/sync_delay.so" "$LS_ROOT/test/bench/sync_delay.c"

history_holds() {
    NODE_PRELOAD=$LS_WORK/sync_delay.so LS_SYNC_DELAY_US=20000 "$LS_ROOT/test/history/run" --provider "$PROVIDER" --one-writer \
        --cnf innodb-flush-log-at-trx-commit=1 "$@"
}
expect "nothing that was read is lost or missed" history_holds --seconds 45 --faults power_all
expect "nor missed with early commits" history_holds --seconds 8 --faults "" --options commit.early=yes
