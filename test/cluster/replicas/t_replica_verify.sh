# verify, repair and the scrub cover a far replica. No pause of the voters waits for it, and none of them stalls when it is gone.
. "$(dirname "$0")/lib/scrub.sh"
. "$LS_ROOT/scripts/lib/replicas.sh"
test_begin
must with_plugin
must spaces_make_sites 3 1 200000
must replicas_prepare 3 1
must replicas_launch
must busy_tables
must sql 1 "CREATE TABLE busy.cold (id INT PRIMARY KEY, v INT); INSERT INTO busy.cold SELECT seq, seq FROM busy.seq_1_to_50"
must tables_equal "1 2 3 4" busy.cold
# A slow load, which the replica keeps up with on a busy machine too.
repeat_start hot 1 "UPDATE busy.hot SET n = n + 1 WHERE id = 1; DO SLEEP(0.05);"
must writes_go_on 1

# The replica needs five round trips of 400 ms at a barrier, which is more than this pause.
PAUSE=(--max-pause=1500ms --connect-timeout=20s)
repaired() { rm -f "$LS_WORK/saved.sql" && ctl_exits "$1" 1 repair --yes --save "$LS_WORK/saved.sql" "${PAUSE[@]}" "${@:2}"; }
value_on() { for i in "${@:2}"; do sql "$i" "SET wsrep_sync_wait=1; SELECT v FROM busy.cold WHERE id = $1"; done | paste -sd ' '; }

expect "a table that never rests is proved equal on all four" ctl_exits 0 1 verify busy.hot --json "${PAUSE[@]}"
expect "none is left out" ctl_json "len(j['nodes']) == 4"

must alone 4 "UPDATE busy.cold SET v = -1 WHERE id = 7"
expect "a wrong row on the replica is found" ctl_exits 1 1 verify busy.cold --json "${PAUSE[@]}"
expect_same "by its key" "cold 7 v" "$(found)"
expect "in one pause that did not wait for the replica" ctl_json "j['pauses'] == 1 and j['longest_pause_ms'] < 1500"
must alone 3 "UPDATE busy.cold SET v = -2 WHERE id = 8"
must alone 4 "UPDATE busy.cold SET v = -2 WHERE id = 8"
expect "repair follows two of the three voters" repaired 0 busy.cold
expect_same "on the replica" "7 7 7 7" "$(value_on 7 1 2 3 4)"
expect_same "also against a voter and the replica" "8 8 8 8" "$(value_on 8 1 2 3 4)"

say "  the replica hangs in a query, and then its link fails"
(sql 4 "SET wsrep_on=OFF; LOCK TABLES busy.cold WRITE; SELECT SLEEP(300)" >/dev/null 2>&1) 9>&- &
waits() { sql 4 "SELECT 1 FROM information_schema.processlist WHERE state LIKE '$1'" | grep -q 1; }
must eventually waits "User sleep"
ctl_exits 3 1 verify busy.cold --json --timeout=0 --max-pause=1500ms 9>&- &
verify=$!
must eventually waits "Waiting for table%"
must space_deafen 4 1
must space_deafen 4 2
must space_deafen 4 3
expect "verify ends, although its queries have no time limit" wait_until 60 eval "! pid_alive $verify"
expect "and is incomplete for that node alone" ctl_json "[n['node'] for n in j['nodes_left_out']] == ['node4']"

must alone 2 "UPDATE busy.cold SET v = -3 WHERE id = 9"
must cluster_wait_size 3 1
(into_space 1 "$(ctl_program)" --no-defaults --user=app --socket="$(node_dir 1)/sock" scrub --duty 50 "${PAUSE[@]}") >"$LS_WORK/scrub1.log" 2>&1 9>&- &
scrub=$!
expect "the scrub does not wait for a missing replica" is_known cold
kill $scrub
expect "nor does repair" eval "repaired 3 busy.cold && ctl_said 'node4 is not compared'"
expect_same "which has made the voters equal" "9 9 9" "$(value_on 9 1 2 3)"
expect "and ended the report" eventually status_has "d == []"
load_stop hot
