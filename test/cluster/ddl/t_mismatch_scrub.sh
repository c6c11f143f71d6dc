# shellcheck shell=bash
# The scrub has found that one node lacks a row. After a crash of all nodes during DDL, that node is no recovery source.
# shellcheck source=test/cluster/ddl/mismatch.sh
. "$(dirname "$0")/ddl/mismatch.sh"
test_begin
mismatch_cluster
must sql "$good" "INSERT INTO d.t VALUES (1), (2)"
must tables_equal "1 2 3" d.t
must sql "$odd" "SET wsrep_on = OFF; DELETE FROM d.t WHERE id = 2"
ctl "$good" scrub --once --duty=100 --connect-timeout=60s --max-pause=30s &>/dev/null
mark=$(node_dir "$odd")/data/lockstep-scrub.dat
expect "the node knows that it differs" wait_until 30 test -e "$mark"
hold_in_ddl 1 2 3
crash 1 2 3
expect "recover refuses it" exits_with 4 ctl_recover "$odd" --dry-run
for i in 1 2 3; do node_launch $i; done
for i in 1 2 3; do must node_wait $i 180; done
for i in 1 2 3; do expect_same "node$i has both rows" 2 "$(sql $i "SELECT COUNT(*) FROM d.t")"; done
expect "the finding has outlasted the crash" wait_until 30 eval "status $good lockstep_job_differences | grep -q node$odd"
# The first run may only end a pass from before the crash.
scrubs() { ctl "$good" scrub --once --duty=100 --connect-timeout=60s --max-pause=30s >/dev/null; }
must eval "scrubs || scrubs"
expect "the next scrub ends the doubt" wait_until 60 test ! -e "$mark"
