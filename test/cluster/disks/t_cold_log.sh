# shellcheck shell=bash
# A node catches up from a log that is not in memory and takes 20 ms for each read: archived and recent segments, in
# clear and encrypted, and then over a write-set of 512 MiB. No event loop reads the disk or handles that entry whole.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must with_plugin
must gcc -O1 -fno-builtin -shared -fPIC -o "$LS_WORK/watch_loop.so" "$LS_ROOT/test/cluster/disks/watch_loop.c" -ldl
NODE_PRELOAD=$LS_WORK/watch_loop.so
keys=$LS_WORK/keys
echo "1;$(openssl rand -hex 32)" >"$keys"
must chmod 600 "$keys"
must server_owns "$keys"
must cluster_prepare 3
for i in 1 2 3; do must sed -i 's/gcache.size=64M;//' "$(node_dir "$i")/my.cnf"; done
must cluster_launch
must sql 1 "CREATE DATABASE t; CREATE TABLE t.b (id INT PRIMARY KEY, n INT, b LONGBLOB);
    INSERT INTO t.b VALUES (1, 0, ''), (2, 0, REPEAT('s', 25000)), (3, 0, REPEAT('l', 4 << 20))"

MIB=$((1 << 20))
data() { echo "$(node_dir "$1")/data"; }
# Each logs the whole row twice.
updates() { yes "UPDATE t.b SET n = n + 1 WHERE id = $1;" | head -n "$2"; }
write_rows() { updates 2 "$1" | client 1; }
# 8 MiB more than must be fetched, because a few pages can stay in memory.
write_large() { { echo "BEGIN;" && updates 3 65 && echo "COMMIT;"; } | client 1; }
is_level() { [ "$(status 2 wsrep_last_committed)" = "$(status 1 wsrep_last_committed)" ]; }
cut_has_passed() { updates 1 1 | client 1 && [ "$(status 1 wsrep_cert_index_size)" -lt 50 ]; }
is_voter() { status "$1" lockstep_members | grep -qE "node$2: Synced, weight 1(\$|;|,)"; }
is_closed() { ! grep -qF "$1" "/proc/$(node_pid "$2")/maps"; }
# The bytes that the threads of this name have fetched from the disk on nodes 1 and 2, by calls or page faults.
fetched() {
    local task
    for task in /proc/{"$(node_pid 1)","$(node_pid 2)"}/task/*; do
        [ "$(cat "$task/comm" 2>/dev/null)" != "$1" ] || cat "$task/io"
    done | awk '$1 == "read_bytes:" { sum += $2 } END { printf "%.0f\n", sum }'
}
watched() { cat "$(data 1)/loop_watch" "$(data 2)/loop_watch" "$(data 3)/loop_watch"; }
readers() { watched | awk '$1 == "read" { print $2 }' | sort -u; }
largest_turn() { watched | awk '$1 == "turn" && $2 > most { most = $2 } END { printf "%.0f\n", most }'; }

# catch_up WHAT LEAST_MIB
catch_up() {
    local i segments loop_before readers_before
    must wait_until 30 cut_has_passed
    must wait_until 120 is_level # an applier would bring the log back into memory
    sleep 3 # what is newer counts as in memory
    for i in 1 2; do
        mapfile -t segments < <(log_segments "$(data "$i")" | head -n -1)
        must "$LS_ROOT/test/cluster/programs/evict.py" "$(node_pid "$i")" "${segments[@]}"
        must touch "$(data "$i")/slow_reads"
    done
    for i in 1 2 3; do
        : >"$(data "$i")/loop_watch"
        must server_owns "$(data "$i")/loop_watch"
    done
    loop_before=$(fetched ls-engine)
    readers_before=$(fetched ls-log-read)
    log_mark 1 2 3
    must node_launch 3
    must node_wait 3 300
    expect "$1: node3 needs no SST" came_back_by_ist 3
    expect "the log was fetched from the disk" test $(($(fetched ls-log-read) - readers_before)) -ge $(($2 * MIB))
    expect "but not by a loop" test $(($(fetched ls-engine) - loop_before)) -lt "$MIB"
    expect_same "which has made no read" ls-log-read "$(readers)"
    expect "no turn has handled more than a few windows" test "$(largest_turn)" -le $((64 * MIB))
    for i in 1 2; do
        expect "node$i has seen no election" eval "! log_adds $i 'leader of term'"
        must rm "$(data "$i")/slow_reads"
    done
    expect "all nodes have the same rows" tables_equal "1 2 3" t.b
}

must node_stop 3
for _ in 1 2 3 4; do
    must write_rows 330
    must wait_until 30 cut_has_passed
done
# A start leaves the older segments in the archive. node1 leads afterwards, so that the writer attracts no leadership.
for i in 1 2; do
    must node_stop "$i"
    must node_start "$i"
    must wait_until 30 is_voter $((3 - i)) "$i"
    must is_closed "$(log_segments "$(data "$i")" | head -n 1)" "$i"
    must sql "$i" "SET GLOBAL wsrep_provider_options='log.key_file=$keys'"
done
must write_rows 1000
catch_up "a cold log" 80

must node_stop 3
must write_large
catch_up "a large write-set" 512
