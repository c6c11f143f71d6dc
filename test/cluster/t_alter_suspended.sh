# shellcheck shell=bash
# lockstepctl alter goes on after it was suspended for longer than it waits for a node.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/ctl.sh
. "$(dirname "$0")/ctl.sh"
# shellcheck source=test/cluster/alter.sh
. "$(dirname "$0")/alter.sh"
test_begin
must cluster_start 2

# outlasts PATTERN: the command is suspended before that record.
outlasts() {
    rows_table a 3 && alter_until "$1" 1 1 t.a "ADD INDEX (n)" --connect-timeout=600s && sleep 31 && alter_signal CONT &&
        alter_ends 0 && defined 2 t.a "KEY .n. " && is_silent status 1 wsrep_schema_change
}
expect "before the end of the change" outlasts "ddl.change.*made,"
expect "before its beginning" outlasts "ddl.change.*online,"
