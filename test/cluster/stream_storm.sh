#!/bin/bash
# Conflicting streaming transactions on all nodes, under one fault after the other: crashes, cut cables, isolation,
# an SST, DDL and power cuts of all. Afterwards every transaction is whole or absent, and none that was acknowledged is lost.
#   test/cluster/stream_storm.sh [MINUTES]    0: each fault once. STORM_SEED=N repeats the choices.
# shellcheck source=test/cluster/lib/streams.sh
. "$(dirname "$0")/lib/streams.sh"
test_begin
end=$((SECONDS + ${1:-0} * 60))
seed=${STORM_SEED:-$RANDOM}
say "  seed $seed"
RANDOM=$seed
NODE_OPTIONS="evs.suspect_timeout=PT2S;"
must spaces_make 3
must cluster_start_on_disks 3 700
must streams_table
load=$(dirname "$0")/streaming/stream_load.py
journal=$LS_WORK/journal
: >"$journal"
setsid "$load" run "$journal" "$seed" "$(node_dir 1)/sock" "$(node_dir 2)/sock" "$(node_dir 3)/sock" 9>&- &
LS_PID[streams]=$!

acknowledged() { grep -c "^acknowledged c$1\." "$journal"; }
has_acknowledged() { [ "$(acknowledged "$1")" -ge "$2" ]; }
all_commit() {
    local i
    for i in 1 2 3; do
        node_wait "$i" 90 && wait_until 60 has_acknowledged "$i" $(($(acknowledged "$i") + 10)) || return 1
    done
}
isolate() { sql "$1" "SET GLOBAL wsrep_provider_options='gmcast.isolate=$2'"; }

fault_crash() { node_kill "$1" && node_launch "$1"; }
fault_cable() { space_cut "$1" && wait_until 30 not_primary "$1" && space_mend "$1"; }
fault_deaf() {
    local i
    for i in 1 2 3; do [ "$i" = "$1" ] || space_deafen "$1" "$i" || return 1; done
    wait_until 30 not_primary "$1" && space_heal "$1"
}
fault_flicker() { isolate "$1" 1 && wait_until 30 not_primary "$1" && isolate "$1" 0; }
fault_reconnect() { sql "$1" "SET GLOBAL wsrep_cluster_address=@@wsrep_cluster_address"; }
fault_ddl() { sql "$1" "ALTER TABLE t.s COMMENT 'at $SECONDS'"; }
fault_sst() { node_stop "$1" && rm "$(node_dir "$1")/data/grastate.dat" && node_launch "$1"; }
fault_power() {
    local i
    power_cut 1 2 3 || return 1
    for i in 1 2 3; do node_launch "$i"; done
}

must all_commit
while :; do
    for fault in crash cable deaf flicker reconnect ddl sst power; do
        node=$((RANDOM % 3 + 1))
        say "  $fault, node$node, at $SECONDS s"
        must "fault_$fault" "$node"
        must all_commit
    done
    [ "$SECONDS" -lt "$end" ] || break
done
kill -TERM "${LS_PID[streams]}"
expect "every client comes to its end" wait_until 60 eval "! pid_alive ${LS_PID[streams]}"
expect "every transaction is whole or absent, as its client was told" "$load" check "$journal" "$(node_dir 1)/sock"
streams_are_over "1 2 3"
