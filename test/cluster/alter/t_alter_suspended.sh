# shellcheck shell=bash
# lockstepctl alter goes on after it was suspended for longer than it waits for a node.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/ctl.sh
. "$(dirname "$0")/ctl.sh"
# shellcheck source=test/cluster/alter.sh
. "$(dirname "$0")/alter.sh"
test_begin
must cluster_start 1
must rows_table a 3
must alter_until "ddl.change.*made," 1 1 t.a "ADD INDEX (n)" --connect-timeout=600s
sleep 31
must alter_signal CONT
expect "it sees the end of the change" alter_ends 0
expect "which was made" defined 1 t.a "KEY .n. "
expect_silent "and is not open" status 1 wsrep_schema_change
