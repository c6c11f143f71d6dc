# shellcheck shell=bash
# All nodes crash, and only the one with a DDL mismatch has completed the last statement. It does not become the donor.
# shellcheck source=test/cluster/ddl/mismatch.sh
. "$(dirname "$0")/ddl/mismatch.sh"
test_begin
mismatch_begin
hold_in_ddl "$good" "$other"
has_completed() { [ -e "$(node_dir "$odd")/data/d/renamed.frm" ] && ! grep -q '^ddl:' "$(node_dir "$odd")/data/grastate.dat"; }
must wait_until 60 has_completed
crash 1 2 3
for i in 1 2 3; do node_launch $i; done
for i in "$good" "$other"; do
    must node_wait "$i" 240
    must has_column "$i"
done
expect "the node that differs leaves" wait_until 60 log_says "$odd" "has recovered from interrupted DDL without this node"
must node_stop "$odd"
must node_start "$odd"
expect "  and returns with the column" has_column "$odd"
