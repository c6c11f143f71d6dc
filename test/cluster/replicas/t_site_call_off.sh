# shellcheck shell=bash disable=SC2016
# A takeover is called off as the messages say, before the sites have met and after it, and no acknowledged row is lost.
# The time that `recover` promises is a bound, and two of these commands at once make one takeover.
FIRST="1 2" STANDBY="3 4"
. "$(dirname "$0")/replicas/site.sh"
# stored NODE ARG...: lockstepctl with the node's option file, for its write-set log.
stored() {
    in_space "$1" "$(ctl_program)" --defaults-file="$(node_dir "$1")/my.cnf" --user=app --socket="$(node_dir "$1")/sock" "${@:2}" </dev/null
}
# The kernel goes on sending what a stopped server has written, which includes the takeover.
sends_nothing() { ! in_space "$1" ss -Htn | awk '$3 > 0 { print; found = 1 } END { exit !found }'; }
count_of() { keys_on "$1" | grep -c "^$2"; }
# repeat_on NODE FROM SEQNO: the commits of node FROM since then.
repeat_on() {
    rm -f "$LS_WORK/own.binlog"
    stored "$2" log export --unconfirmed --seqno "$3-" "$LS_WORK/own.binlog" && mariadb-binlog --no-defaults "$LS_WORK/own.binlog" | replay_on "$1"
}
# recover_held NODE: the link fails, and `recover` there is frozen before it takes over. recover_ends CODE lets it go on.
recover_held() {
    gcc -shared -fPIC -o "$LS_WORK/stop_before.so" "$LS_ROOT/test/cluster/shims/stop_before.c" && spaces_split 3 4 &&
        wait_until 60 not_primary "$1" && wait_until 60 not_primary $(($1 + 1)) || return 1
    LD_PRELOAD=$(tool_preload "$LS_WORK/stop_before.so") STOP_BEFORE=take_over STOP_COUNT=1 into_space "$1" "$(ctl_program)" \
        --no-defaults --user=app --socket="$(node_dir "$1")/sock" recover --yes </dev/null >"$LS_WORK/held.out" 2>&1 9>&- &
    LS_PID[recover]=$!
    wait_until 60 grep -qs '^State:.T' "/proc/${LS_PID[recover]}/status"
}
recover_ends() {
    local pid=${LS_PID[recover]}
    unset "LS_PID[recover]"
    kill -CONT "$pid" && exits_with "$1" wait "$pid"
}
has_left() { [ "$(status "$1" wsrep_cluster_status)" = Disconnected ]; }
test_begin
must spaces_make 4
must sites_prepare
must sites_launch

say "  the link returns in the last moment"
must recover_held 3
must spaces_join
must roles_become "1 2" "3 4"
expect "recover fails" recover_ends 4
expect "and says to leave the clients" grep -q "has not taken over: .* Leave the clients where they are" "$LS_WORK/held.out"
expect "whose writes reach the standby" eval 'write 1 stays 1 && [ "$(count_of 3 stays)" = 1 ] && takes_no_write 3'

say "  the first site falls silent"
must spaces_split 3 4
cut=$(date +%s)
must wait_until 60 eval 'ctl 3 recover --dry-run --json >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err"'
expect "the promised time is not after the cut" ctl_json "$cut - 30 < j['complete_until'] <= $cut"
log_mark 1 2 3 4
ctl 4 recover --yes >"$LS_WORK/other.out" 2>&1 &
other=$!
ctl 3 recover --yes >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err"
wait $other
cat "$LS_WORK/other.out" >>"$LS_WORK/ctl.out"
expect "two commands at once give one primary component" roles_become "3 4" ""
expect_same "by one takeover" 1 "$(cat "$(node_log 3)" "$(node_log 4)" | grep -c 'takes over after seqno')"
expect "it says how to call that off" ctl_said "stop all nodes of this site, and move their data directories aside"
expect "and when to restore the link" ctl_said "only when 'ss -tn' on them shows no Send-Q"
first=$(sed -n "s/.*listed by 'lockstepctl log --rows --seqno \([0-9]*\)-'.*/\1/p" "$LS_WORK/ctl.out" | head -n 1)
expect "a third has nothing to do" ctl_exits 4 3 recover --yes
must write 1 old 3
must write 3 new 2
sleep 6
for i in 3 4; do expect "node$i takes the silent site for no split brain" eval "! log_adds $i 'Split brain'"; done
expect_same "the printed command lists the new site's commits" "new-1 new-2" \
    "$(stored 3 log --rows --seqno "$first-" | grep -oE '\b(old|new)-[0-9]+' | sort -u | xargs)"

say "  called off before the sites have met"
must sql 3 "CREATE TABLE t.late (id INT PRIMARY KEY); INSERT INTO t.late VALUES (7)"
kill -KILL "$(node_pid 3)" "$(node_pid 4)"
for i in 3 4; do node_kill $i; done
expect "its commits can be repeated on the first site" repeat_on 1 3 "$first"
expect_same "also those behind DDL that ran just before its end" 7 "$(sql 1 "SELECT id FROM t.late")"
for i in 3 4; do must mv "$(data_of $i)" "$(data_of $i).old" && must install -d -o mysql -g mysql "$(data_of $i)" && rm "$(node_dir $i)/started"; done
for i in 3 4; do must wait_until 180 sends_nothing $i; done
must spaces_join
for i in 3 4; do START_TIMEOUT=180 must node_start $i; done
expect "the standby is one again" roles_become "1 2" "3 4"
expect "the first site was never stopped" eval '! log_adds 1 "has taken over"'
expect_same "and the rows of both are there" "3 2" "$(count_of 3 old) $(count_of 3 new)"

say "  called off after they have met"
must spaces_split 3 4
must wait_until 60 not_primary 3
must wait_until 60 not_primary 4
must session_open other 4
must session other "SELECT GET_LOCK('lockstep-recover', 0)" >/dev/null
expect "a command that is at work on a survivor keeps this one out" eval 'ctl_exits 4 3 recover --yes && ctl_said "is at work"'
session_close other
must eventually ctl_exits 0 3 recover --yes
must write 1 kept 4
must write 3 stray 2
log_mark 1 2
must spaces_join
for i in 1 2; do must wait_until 120 refuses_to_join $i; done
expect "the refusal names the commits of each site" log_adds 1 "which the cluster lacks, and lacks the cluster's from seqno [0-9]+ on"
expect "the new site does not call the old one crashed" eventually eval 'ctl_exits 1 3 status && ctl_said "node1: .*has refused to join"'
expect "status there says what it waits for" eval 'ctl_exits 1 1 status && ctl_said "node1: .*has refused to join.*log.discard"'
expect "its commits are shown" exits_with 0 stored 1 log --rows --unconfirmed --seqno "$(($(status 1 wsrep_last_committed) - 1))-"
expect "with the names of the columns" ctl_said "\bk\b.*'kept-4'"
for i in 3 4; do must node_stop $i; done
expect "recover asks for --force" eval 'ctl_exits 4 1 recover --yes && ctl_said "add --force"'
expect "and then for a stop" eval 'ctl_exits 4 1 recover --yes --force && ctl_said "Stop that server"'
source=$(sed -n 's/.*repeat this command on node\([12]\).*/\1/p' "$LS_WORK/ctl.err")
peer=$((3 - source))
must node_stop "$source"
stored "$source" position --json | python3 -c 'import json, sys
j = json.load(sys.stdin)
j.update(node="ahead", member="1" * 8 + j["member"][8:], seqno=j["seqno"] + 1)
j["log"]["index"] += 1
print(json.dumps(j))' >"$LS_WORK/ahead.json"
expect "that --force loses no newer data" exits_with 4 ctl_recover "$source" --yes --force --start-command= "$LS_WORK/ahead.json"
expect "and says where they are" ctl_said "ahead has newer data"
expect "without that survivor it works" exits_with 0 ctl_recover "$source" --yes --force --start-command=
expect "and names the server that needs a restart" ctl_said "restart the server of node$peer"
must node_start "$source" --wsrep-new-cluster
must node_stop $peer
must node_start $peer
expect "the first site has the votes" roles_become "1 2" ""
log_mark 3 4
for i in 3 4; do node_launch $i; done
for i in 3 4; do expect "node$i keeps its commits" wait_until 120 refuses_to_join $i; done
expect "which can be repeated" repeat_on 1 3 "$(grep -o 'unconfirmed --seqno [0-9]*' "$(node_log 3)" | tail -n 1 | tr -dc 0-9)"
for i in 3 4; do must discard_and_join $i; done
expect "the standby is one again" roles_become "1 2" "3 4"
expect_same "no row is lost" "4 2" "$(count_of 4 kept) $(count_of 4 stray)"
ctl 1 switchover --site b --yes >"$LS_WORK/other.out" 2>&1 &
other=$!
expect "two switchovers at once" ctl_exits 0 4 switchover --site b --yes
expect "both succeed" wait $other
expect "and move the votes once" roles_become "3 4" "1 2"
expect "all nodes have the same rows" tables_equal "$ALL" t.k

say "  the standby is removed while recover runs there"
must recover_held 1
for i in 1 2; do must eventually ctl_exits 0 3 remove node$i --yes --site-is-gone; done
must spaces_join
for i in 1 2; do must wait_until 120 has_left $i; done
expect "recover fails" recover_ends 4
expect "and says to repeat it" grep -q "has left the cluster meanwhile. Repeat the command" "$LS_WORK/held.out"
expect "which finds the voters" eval 'ctl_exits 4 1 recover --yes && ctl_said "node[34] is in a primary component"'
