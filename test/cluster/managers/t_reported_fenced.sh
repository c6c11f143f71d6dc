# shellcheck shell=bash
# A leader is fenced with write-sets that no other node has received, before it has recorded its loss of quorum. The other
# nodes commit fewer, and crash. With the setting that the manual recommends, a cluster manager still chooses right.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/managers/reported.sh
. "$(dirname "$0")/managers/reported.sh"
NODE_CNF="innodb-flush-log-at-trx-commit=1"
NODE_OPTIONS="evs.suspect_timeout=PT60S;evs.inactive_timeout=PT120S"
tail=80 # more than the seqnos that the other nodes skip (rule 58)
test_begin
must with_plugin
must cluster_start 3
must keys_table 1 t.k
all_vote() { [ "$(status 1 lockstep_members | grep -o 'weight 1\(;\|$\)' | wc -l)" = 3 ]; }
must wait_until 60 all_vote
leader=$(status 1 lockstep_leader)
old=${leader#node} a=$((old % 3 + 1)) b=$(((old + 1) % 3 + 1))
log_seqno() { "$(ctl_program)" --no-defaults position --json "$(node_dir "$1")/data" | python3 -c 'import json, sys; print(json.load(sys.stdin)["seqno"])'; }

for i in $(seq $tail); do
    session_open "s$i" "$old"
    must session "s$i" "BEGIN; INSERT INTO t.k VALUES ('never acknowledged $i')"
done
before=$(status "$old" wsrep_last_committed)
kill -STOP "$(node_pid "$a")" "$(node_pid "$b")"
for i in $(seq $tail); do session_send "s$i" COMMIT; done
has_them() { [ "$(log_seqno "$old")" -ge $((before + tail)) ]; }
must wait_until 30 has_them
for i in 1 2 3; do node_kill "$i"; done

for i in "$a" "$b"; do node_launch "$i"; done
for i in "$a" "$b"; do must node_wait "$i"; done
must sql "$a" "INSERT INTO t.k VALUES ('acknowledged')"
for i in "$a" "$b"; do node_kill "$i"; done

must test "$(log_seqno "$old")" -gt "$(log_seqno "$a")"
expect "the former leader reports less than the node with the last commit" \
    test "$(reported "$old" mariadbd)" -lt "$(reported "$a" mariadbd)"
