# shellcheck shell=bash
# A node that crashed in a schema change of release 0.2.0 refuses to start, and the way out that it names works.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/ctl.sh
. "$(dirname "$0")/ctl.sh"
# shellcheck source=test/cluster/alter.sh
. "$(dirname "$0")/alter.sh"
without_read_wait
test_begin
for commit in 983d4120 e467087f; do
    must "$LS_ROOT/scripts/build-release" $commit
    must install -m 644 "$LS_ROOT/build/releases/$commit/liblockstep.so" "$LS_WORK/$commit.so"
done
must cluster_prepare 1
must node_start 1 "--wsrep-provider=$LS_WORK/983d4120.so" --wsrep-new-cluster
must rows_table a 3
session_open reader 1
must session reader "BEGIN; SELECT COUNT(*) FROM t.a"
ctl_program() { echo "$LS_ROOT/build/releases/983d4120/lockstepctl"; }
must alter_launch 1 t.a "MODIFY n FLOAT" --method=fenced
must wait_until 60 alter_says "keeps the table open"
must alter_signal STOP
node_kill 1
must alter_signal KILL
must alter_ends 137

before=$(<"$(node_dir 1)/data/grastate.dat")
log_mark 1
node_launch 1
expect "this release refuses the start" ends_within 60 1
expect "and names the way out" log_adds 1 "at cluster format 4, which this release cannot end. Install Lockstep 0.7.0"
node_kill 1
expect_same "grastate.dat keeps its mark" "$before" "$(<"$(node_dir 1)/data/grastate.dat")"

must node_start 1 "--wsrep-provider=$LS_WORK/e467087f.so"
has_ended() { [ -z "$(status 1 wsrep_schema_change)" ]; }
expect "0.7.0 ends the change" wait_until 60 has_ended
must node_stop 1
expect "then this release starts" node_start 1
expect_same "with a table that takes writes" 9 "$(sql 1 "UPDATE t.a SET n = n + 1; SELECT SUM(n) FROM t.a")"
