# shellcheck shell=bash
# For pairs of column types and their edge values, lockstepctl alter gives what a plain ALTER TABLE gives
# (alter_types.py). ALTER_PAIRS limits the number of pairs that are not copied; all that are copied are always run.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
NODE_CNF="default-time-zone=+02:00"
test_begin
must cluster_start 1
expect "every pair gives the plain statement's values, or its refusal" \
    /usr/bin/python3 "$LS_ROOT/test/cluster/alter/alter_types.py" "$(ctl_program)" "$(node_dir 1)/sock" "${ALTER_PAIRS:-15}"
