# shellcheck shell=bash
# A leader loses quorum with write-sets that no other node has received. The other nodes go on and commit fewer, then all
# crash. The former leader has the longest log, and must not be the one that a cluster manager bootstraps.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/managers/reported.sh"
tail=80 # more than the seqnos that the other nodes skip (rule 58)
test_begin
must wrapper_install
must with_plugin
must cluster_start 3
must keys_table 1 t.k
all_vote() { [ "$(status 1 lockstep_members | grep -o 'weight 1\(;\|$\)' | wc -l)" = 3 ]; }
must wait_until 60 all_vote
leader=$(status 1 lockstep_leader)
old=${leader#node} a=$((old % 3 + 1)) b=$(((old + 1) % 3 + 1))
log_seqno() {
    "$(ctl_program)" --no-defaults position --json "$(node_dir "$1")/data" | python3 -c 'import json, sys; print(json.load(sys.stdin)["seqno"])'
}

for i in $(seq $tail); do
    session_open "s$i" "$old"
    must session "s$i" "BEGIN; INSERT INTO t.k VALUES ('never acknowledged $i')"
done
kill -STOP "$(node_pid "$a")" "$(node_pid "$b")"
for i in $(seq $tail); do session_send "s$i" COMMIT; done
must wait_until 60 test -e "$(node_dir "$old")/data/lockstep-no-quorum.dat"
for i in 1 2 3; do node_kill "$i"; done

for i in "$a" "$b"; do node_launch "$i"; done
for i in "$a" "$b"; do must node_wait "$i"; done
must sql "$a" "INSERT INTO t.k VALUES ('acknowledged')"
kill -STOP "$(node_pid "$a")" "$(node_pid "$b")"
for i in "$a" "$b"; do node_kill "$i"; done

must test "$(log_seqno "$old")" -gt "$(log_seqno "$a")"
expect "the former leader reports less than the node with the last commit" test "$(reported "$old")" -lt "$(reported "$a")"

sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' "$(node_dir "$a")/data/grastate.dat"
must node_start "$a" --wsrep-new-cluster
must node_start "$old"
expect_same "which has it after the bootstrap" acknowledged "$(sql "$old" "SELECT k FROM t.k")"
expect "with quorum, the whole log counts again" test ! -e "$(node_dir "$old")/data/lockstep-no-quorum.dat"
