# Random damage to generated tables is repaired beside writers. All nodes then have the rows that the source had before,
# and no reader sees a part of a repair. REPAIR_SEED=N and REPAIR_ROUNDS=N choose the schemas.
# shellcheck shell=bash source=test/cluster/lib/scrub.sh
. "$(dirname "$0")/lib/scrub.sh"
seed=${REPAIR_SEED:-$RANDOM}
load() {
    env -C "$LS_WORK" "$LS_ROOT/test/cluster/consistency/repair_schemas.py" "$seed" "${REPAIR_ROUNDS:-8}" "$LS_WORK"/n[123]/sock -- \
        "$(ctl_program)" --no-defaults --user=app --socket="$(node_dir 1)/sock" repair --yes --max-pause=30s --connect-timeout=60s
}

test_begin
must with_plugin
must cluster_start 3
log_mark 1 2 3
say "  seed $seed"
expect "each node has the source's rows and the acknowledged writes" load
expect "no node has left" cluster_wait_size 3 1 2 3
expect "or needed an SST" came_back_by_ist 1 2 3
