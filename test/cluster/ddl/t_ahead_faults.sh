# A crash, a power cut, a partition or a shutdown while a table is built ahead costs no SST and leaves no file. The client's
# answer is true.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ahead.sh
. "$(dirname "$0")/lib/ahead.sh"
NODE_OPTIONS="evs.suspect_timeout=PT3S;evs.inactive_timeout=PT6S;"
ahead_begin
must spaces_make 3
must cluster_start_on_disks 3 900
must ahead_table

begin() {
    say "$1"
    must tables_equal "1 2 3" t.k
    log_mark 1 2 3
    slow 1 2 3
    must ahead_launch 1 "ALTER TABLE t.m $2"
    must all_build 1 2 3
    must takes_writes 1 2 3
}
# end has|lacks REGEX
end() {
    fast
    for i in 1 2 3; do must node_wait $i 120; done
    must cluster_wait_size 3 1 2 3
    expect "  every node $1 the change" "$@" 1 2 3
    expect "  without an SST" came_back_by_ist 1 2 3
    expect "  nothing is left" is_tidy 1 2 3
    expect "  the rows are equal" rows_alike "1 2 3"
}

begin "The origin crashes" "ADD INDEX never (v)"
node_kill 1
expect "  the others give up" is_tidy 2 3
node_kill 2 # its position must not have gone back
node_launch 1
node_launch 2
end lacks never

begin "Another node crashes, and returns meanwhile" "COMMENT 'one', $BY_COPY, LOCK=SHARED"
node_kill 3
must node_start 3
expect "  it will execute the statement later" wait_until 30 part_is 1 3 later
sql 3 "UPDATE t.m SET n = n + 1 WHERE id = 1" &
writer=$!
must takes_writes 1 2 3
fast
expect "  its writer does not end the build" ahead_succeeds
expect "  and has only waited" wait "$writer"
end has "'one'"

for change in "COMMENT 'never', $BY_COPY" "ADD INDEX never (v), FORCE"; do
    begin "All nodes lose power" "$change"
    must power_cut 1 2 3
    for i in 1 2 3; do node_launch $i; done
    end lacks never
done

begin "The origin is cut off" "ADD INDEX never (v)"
must space_cut 1
expect "  its client gets an error" ahead_fails "^ERROR"
expect "  the others give up" is_tidy 2 3
must space_mend 1
end lacks never

begin "Another node is cut off" "COMMENT 'two', $BY_COPY"
must space_cut 3
must wait_until 30 not_primary 3
fast
expect "  the others finish" ahead_succeeds
must space_mend 3
end has "'two'"
expect "  and it has kept its work" all_were_built 3

begin "Nodes are stopped" "COMMENT 'never', $BY_COPY"
expect "  another one" node_stop 2
expect "  and the origin" node_stop 1
node_launch 1
node_launch 2
end lacks never
