# shellcheck shell=bash
# All nodes crash during DDL. The one with a DDL mismatch does not become the recovery source, and the report stays.
# shellcheck source=test/cluster/ddl/mismatch.sh
. "$(dirname "$0")/ddl/mismatch.sh"
test_begin
mismatch_begin
hold_in_ddl 1 2 3
crash 1 2 3
expect "recover refuses the node that differs" eval "! ctl_recover $odd --dry-run >$LS_WORK/ctl.out 2>$LS_WORK/ctl.err"
expect "  and says why" ctl_said "after a DDL mismatch .*and an SST would copy"
for i in 1 2 3; do node_launch $i; done
for i in 1 2 3; do must node_wait $i 180; done
for i in 1 2 3; do
    expect "node$i has the acknowledged column" has_column $i
    expect "  and still shows the mismatch" wait_until 20 lists $i "$odd"
done
must sql 1 "SET GLOBAL wsrep_provider_options = 'ddl.dismiss=$seqno'"
expect "a dismissal ends the doubt" wait_until 20 test ! -e "$(node_dir "$odd")/data/lockstep-differs.dat"
