# lockstep_ddl_builds shows how far InnoDB has come with an index, on each node.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ahead.sh
. "$(dirname "$0")/lib/ahead.sh"
ahead_begin
must cluster_start 2
must ahead_table
must sql 1 "ANALYZE TABLE t.m"
shows_percent() { status 1 lockstep_ddl_builds | grep -qE "\"node\":\"node$1\",\"state\":\"building\"[^}]*\"percent\":[1-9]"; }

slow 1 2
must ahead_launch 1 "ALTER TABLE t.m ADD INDEX (v)"
expect "the origin's progress rises above 0" wait_until 40 shows_percent 1
expect "and so does an applier's" wait_until 20 shows_percent 2
fast
expect "the index is built" ahead_succeeds
