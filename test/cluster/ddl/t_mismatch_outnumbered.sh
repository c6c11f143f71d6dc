# shellcheck shell=bash
# No statement has failed, but one node's table differs from the majority's. After a crash of all nodes during DDL, it is no
# recovery source.
# shellcheck source=test/cluster/ddl/mismatch.sh
. "$(dirname "$0")/ddl/mismatch.sh"
test_begin
mismatch_cluster
must sql "$good" "ALTER TABLE d.t ADD acknowledged INT"
must has_column "$odd"
must sql "$odd" "SET wsrep_on = OFF; ALTER TABLE d.t DROP acknowledged"
must sql "$good" "ALTER TABLE d.t COMMENT 'compared'"
mark=$(node_dir "$odd")/data/lockstep-outnumbered.dat
expect "the node knows that it differs" wait_until 30 test -e "$mark"
expect "  without a mismatch" lists_none "$odd"
hold_in_ddl 1 2 3
crash 1 2 3
expect "recover refuses it" exits_with 4 ctl_recover "$odd" --dry-run
for i in 1 2 3; do node_launch $i; done
for i in 1 2 3; do must node_wait $i 180; done
for i in 1 2 3; do expect "node$i has the acknowledged column" has_column $i; done
expect "its SST ends the doubt" wait_until 60 test ! -e "$mark"
