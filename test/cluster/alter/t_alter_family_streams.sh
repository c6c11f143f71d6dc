# shellcheck shell=bash
# Online changes under streaming transactions, which hold one table of a family and then ask for another: no applier
# fails as the victim of a deadlock with the change, so no node leaves. ALTER_RUNS (default 24) changes.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/alter.sh"
test_begin
must cluster_start 3
FAMILY_STREAMS=1 must family_start

none_failed() { ! log_says "$1" "failed on this node"; }
tables=(customer rental payment)
for ((run = 0; run < ${ALTER_RUNS:-24}; run++)); do
    must eventually ctl_exits 0 1 alter "t.${tables[run % 3]}" FORCE # a node that has been held up desyncs for a moment
    for i in 1 2 3; do must none_failed "$i"; done
done
expect "no node has left" cluster_has_size 1 3
expect "no client has had an error but 1213, and no write is lost" load_holds family
