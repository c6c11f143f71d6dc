# shellcheck shell=bash
# A node with a DDL mismatch is the last choice as a donor, and its copy is listed too. A node with good tables waits instead.
# shellcheck source=test/cluster/ddl/mismatch.sh
. "$(dirname "$0")/ddl/mismatch.sh"
test_begin
mismatch_begin
must node_stop "$other"
must node_wipe "$other"
must node_start "$other" "--wsrep-sst-donor=node$odd,"
expect "an empty node avoids the donor that differs" has_column "$other"
expect "  and learns of the mismatch" lists "$other" "$odd"

must node_stop "$other"
must node_wipe "$other"
must node_start "$other" "--wsrep-sst-donor=node$odd"
must wait_until 20 lists "$good" "$other"
must node_stop "$other"

must sql "$odd" "SET GLOBAL wsrep_provider_options = 'pc.weight=3'"
hold_in_ddl "$good"
crash "$good"
log_mark "$good"
node_launch "$good"
expect "the last good node keeps its tables" wait_until 90 log_adds "$good" "every available donor has a DDL mismatch"
must sql "$odd" "SET wsrep_on = OFF; ALTER TABLE d.t ADD acknowledged INT"
must sql "$odd" "SET GLOBAL wsrep_provider_options = 'ddl.dismiss=$seqno'"
must node_wait "$good" 180
expect "  until the donor is repaired" has_column "$good"

must rm "$(node_dir "$other")/data/grastate.dat"
must node_start "$other"
for i in 1 2 3; do expect "a dismissal that a node has missed holds on node$i" wait_until 20 lists_none $i; done
