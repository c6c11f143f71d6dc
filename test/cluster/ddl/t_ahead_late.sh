# A node that was paused during a build finishes it later. `status` names that node, and its advice works.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/ahead.sh
. "$(dirname "$0")/lib/ahead.sh"
ahead_begin
must cluster_start 2
must ahead_table
must tables_equal "1 2" t.k
status_says() { ctl_exits 1 1 status && ctl_said "$1"; }
status_lacks() { ! ctl_said "$1" >/dev/null 2>&1; }

session_open dump 2
must session dump "FLUSH TABLES WITH READ LOCK"
expect "status names the lock" eventually status_says "node2: .*desynced: .*end the session that holds FLUSH TABLES WITH READ LOCK"
slow 2
must sql_within 120 1 "ALTER TABLE t.m ADD INDEX late (v)"
session_close dump
expect "status names the node that is late" eventually status_says "node2: has not yet finished ALTER TABLE t.m: .*another node"
expect "  and does not say that the cluster is blocked" status_lacks "blocks writes"
expect "another node takes writes" takes_writes 1
fast
expect "the wait ends" wait_until 60 is_tidy_now 2
expect "  with the index on both nodes" has late 1 2
expect "the rows are equal" rows_alike "1 2"
