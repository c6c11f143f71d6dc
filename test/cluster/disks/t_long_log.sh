# shellcheck shell=bash
# Without gcache.size the log is kept for hours. A restart opens only its end; a node that was away gets its IST from
# the one node that has the range; corruption in an old segment costs that range and nothing else; and the limits hold.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must with_plugin
must cluster_prepare 3
for i in 1 2 3; do must sed -i 's/gcache.size=64M;//' "$(node_dir "$i")/my.cnf"; done
must cluster_launch
must sql 1 "CREATE DATABASE t; CREATE TABLE t.b (id INT PRIMARY KEY, b LONGBLOB); INSERT INTO t.b VALUES (1, '');
    CREATE TABLE t.k (id INT PRIMARY KEY, n INT); INSERT INTO t.k SELECT seq, 0 FROM t.seq_1_to_100"

data=$(node_dir 1)/data
segments() { find "$data" -name 'lockstep-[0-9]*.sst' | sort; }
is_open() { find "/proc/$(node_pid 1)/fd" -lname "$1" | grep -q . || grep -qF "$1" "/proc/$(node_pid 1)/maps"; }
is_closed() { [ -e "$1" ] && ! is_open "$1"; }
at_least() { [ "$(status "$1" "$2")" -ge "$3" ]; }
window_exceeds_own_log() { at_least "$1" lockstep_ist_window_seconds $(($(status "$1" lockstep_log_seconds) + 2)); }
has_leader() { [ "$(status "$1" lockstep_leader)" = "node$2" ]; }
set_option() { sql "$1" "SET GLOBAL wsrep_provider_options='$2'"; }
# The commit cut must pass each segment, as it does in a log of hours. It has when the certification index is small again.
cut_has_passed() { sql 1 "UPDATE t.k SET n = n + 1 WHERE id = 1" && [ "$(status 1 wsrep_cert_index_size)" -lt 50 ]; }
# Each write-set has 2 MB, and a segment ends after 8 of them.
write_segments() {
    local n
    for _ in $(seq "$1"); do
        for n in 1 2 3 4 5 6 7 8; do echo "UPDATE t.b SET b = REPEAT('$n', 1000000);"; done | client 1 || return 1
        sql 1 "UPDATE t.k SET n = n + 1" && wait_until 30 cut_has_passed || return 1
    done
}

must node_stop 3
wanted=$(status 1 wsrep_last_committed)
must cp -a "$(node_dir 3)/data" "$LS_WORK/data3"
must write_segments 4
# node2 receives an SST, so its log is short, and it leads after node1's restart.
must node_stop 2
must rm "$(node_dir 2)/data/grastate.dat" "$(node_dir 2)"/data/lockstep-*
must node_start 2
is_voter() { status 1 lockstep_members | grep -qE 'node2: Synced, weight 1($|;|,)'; }
must wait_until 30 is_voter
must node_stop 1
must node_start 1
must wait_until 30 has_leader 2 2
oldest=$(segments | head -n 1)
expect "a restart keeps the oldest segment, and does not open it" is_closed "$oldest"
expect "the newest one is open" is_open "$(segments | tail -n 1)"
expect "the leader's log does not have the range" at_least 2 lockstep_log_first_seqno $((wanted + 1))
expect "its status has the window of node1's log" wait_until 30 window_exceeds_own_log 2
expect "the limit is at least the former default" at_least 1 lockstep_log_limit_bytes $((128 << 20))

log_mark 1 2 3
must node_start 3
expect "node3 needs no SST" came_back_by_ist 3
expect "because leadership has moved" log_adds 2 "Transferring leadership to node .*: it can serve the IST of node"
expect "all nodes have the same rows" tables_equal "1 2 3" t.b t.k
expect "the segment is closed again" wait_until 30 is_closed "$oldest"

# The same node comes back with the same files, and the range is corrupt by now.
must node_stop 3
must rm -r "$(node_dir 3)/data"
must mv "$LS_WORK/data3" "$(node_dir 3)/data"
must dd if=/dev/zero of="$oldest" bs=4096 seek=1 count=2000 conv=notrunc status=none
must dd if=/dev/zero of="$oldest" bs=1 seek=1024 count=3072 conv=notrunc status=none
sleep 7 # for 5 s, node1 keeps in memory what it has read for the last IST
log_mark 1 2 3
must node_start 3
expect "the corruption is found and named" log_adds 1 "$(basename "$oldest") is corrupt at offset .*seqnos [0-9]+ to [0-9]+ are discarded"
for i in 1 3; do
    expect "node$i logs the range" log_adds $i "IST is not possible for node .*node3.*: it needs seqnos [0-9]+ to [0-9]+"
    expect "and who has what" log_adds $i "Seqnos available for IST: .*node1 from [0-9]+"
done
expect "node1 stays a member" cluster_wait_size 3 1 2 3
expect "all nodes have the same rows again" tables_equal "1 2 3" t.b t.k
expect "the corrupt segment is removed" wait_until 30 test ! -e "$oldest"

oldest=$(segments | head -n 1)
must is_closed "$oldest"
must set_option 1 log.retention=PT0S
expect "a shorter log.retention removes old segments" wait_until 30 test ! -e "$oldest"
