# shellcheck shell=bash
# lockstepctl alter waits for no replica by any method, and the replica makes the changes when it comes to them.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/alter.sh
. "$(dirname "$0")/lib/alter.sh"
# shellcheck source=test/cluster/lib/roles.sh
. "$(dirname "$0")/lib/roles.sh"
test_begin
NODE_OPTIONS="evs.suspect_timeout=PT300S;evs.inactive_timeout=PT300S;" # a stopped replica stays a member
must replicas_start 2 3
must rows_table a 300

expect "a replica alters nothing" ctl_exits 4 3 alter t.a "ADD KEY (n)"
expect "and says why" ctl_said "node3 is a replica"
expect "an online change" ctl_exits 0 1 alter t.a "ADD KEY by_n (n)" --method=online
expect "reaches a replica that runs" defined 3 t.a "KEY .by_n."

log_mark 3
kill -STOP "$(node_pid 3)"
expect "an instant change, while it is stopped" ctl_exits 0 1 alter t.a "ADD COLUMN c INT" --method=instant
expect "an online one" ctl_exits 0 1 alter t.a "ADD KEY by_s (s)" --method=online
must sql 2 "UPDATE t.a SET c = id"
expect "a fenced one" ctl_exits 0 2 alter t.a "MODIFY n BIGINT NOT NULL" --method=fenced
expect "and a copy" ctl_exits 0 1 alter t.a "MODIFY c BIGINT" --method=copy --chunk-rows=20
must sql 2 "UPDATE t.a SET n = n + 5000000000"
expect "it was a member all the time" cluster_has_size 1 3
kill -CONT "$(node_pid 3)"
must node_wait 3
expect "it has the voters' rows" tables_equal "1 2 3" t.a
expect_same "and their definition" "$(definition 1 t.a)" "$(definition 3 t.a)"
expect "without an SST" came_back_by_ist 3
expect "nothing is left" nothing_left 3
