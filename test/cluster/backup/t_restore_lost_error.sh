# DDL fails, and all nodes crash before its error is in the log. A restore, where it fails too, goes on.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/backup.sh
. "$(dirname "$0")/lib/backup.sh"
test_begin
needs_patches "DDL that all nodes execute at once"
must gcc -shared -fPIC -o "$LS_WORK/hold_ddl.so" shims/hold_ddl.c
NODE_PRELOAD=$LS_WORK/hold_ddl.so
ignoring_ddl_errors
must cluster_start 2
must keys_table 1 t.k
must backs_up 0 1

for i in 1 2; do echo "./t/k.frm" >"$(node_dir "$i")/data/hold_ddl"; done
sql 1 "RENAME TABLE t.k TO t.other, t.missing TO t.found" 2>/dev/null &
for i in 1 2; do must wait_until 30 test -e "$(node_dir "$i")/data/hold_ddl.reached"; done
log_mark 1
node_kill 2
must wait_until 30 log_adds 1 "New COMPONENT: primary = no"
rm "$LS_WORK"/n[12]/data/hold_ddl*
has_ended() { ! grep -q '^ddl:' "$(node_dir 1)/data/grastate.dat"; }
must wait_until 30 has_ended
node_kill 1
for i in 1 2; do node_launch "$i"; done
for i in 1 2; do must node_wait "$i" 120; done
must sql 1 "INSERT INTO t.k VALUES ('after the outage')"
must archive_all 1

expect "a restore to the latest commit needs no decision" restores_to 0 3 --to latest
expect "and names the statement" ctl_said "RENAME TABLE.* fails here .*before the nodes could log"
must node_start 3 --wsrep-new-cluster
expect "it has the cluster's rows" tables_equal "1 3" t.k
LOCKSTEP_SERVER_PATCHES=no expect "a restore without patches, which has only the error's text, needs none either" restores_to 0 3 --to latest
expect "and it names the statement too" ctl_said "RENAME TABLE.* fails here \(.*before the nodes could log"
