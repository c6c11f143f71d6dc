# shellcheck shell=bash
# lockstepctl on a running cluster: status, conflicts, upgrade-format, a rolling restart, and the loss of a majority.
NODE_OPTIONS="cluster.format=10"
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
test_begin
must with_plugin
must cluster_start 3
shows() { ctl_exits "$1" "$2" status --json "${@:4}" && ctl_json "$3"; }

expect "a healthy cluster, from any node" eventually shows 0 2 'j["healthy"] and j["size"] == 3 and
    [(n["name"], n["state"], n["sql"]) for n in j["nodes"]] == [("node%d" % i, "Synced", True) for i in (1, 2, 3)] and
    [n["name"] for n in j["nodes"] if n["role"] == "leader"] == [j["leader"]]'
expect "on one screen" eventually ctl_exits 0 1 status
expect "with a row for each node" ctl_said "^node3 +(voter|writer) +Synced +[0-9]+ +[0-9]+ .*:$(node_port 3)$"
expect "and the reach of the logs" ctl_said "^The logs reach back [0-9]"
expect "without colours in a pipe" eval "! grep -q $'\033' '$LS_WORK/ctl.out'"
# at_terminal INPUT I ARG...: the same as ctl, on a pseudo-terminal at which INPUT is typed.
at_terminal() {
    TERM=xterm NO_COLOR='' python3 -c 'import os, pty, sys; sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:])))' \
        "$(ctl_program)" --no-defaults --user=app --socket="$(node_dir "$2")/sock" "${@:3}" <<<"$1"
}
expect "on a terminal" eventually exits_with 0 at_terminal "" 1 status
expect "with colours" ctl_said $'\033\\[32mhealthy'
must sql 1 "CREATE USER local_only@localhost$IDENTIFIED; CREATE USER plain@'%'$IDENTIFIED; CREATE DATABASE t;
    CREATE TABLE t.\`a'b\` (id INT PRIMARY KEY, v INT); INSERT INTO t.\`a'b\` VALUES (42, 0)"
expect "an account that only the local node accepts sees all members" eventually shows 0 1 \
    '[(n["state"], n["sql"]) for n in j["nodes"]] == [("Synced", True), ("Synced", False), ("Synced", False)] and
     any("refuse this account" in p["text"] for p in j["problems"])' --user=local_only
expect "a wrong password is an error" ctl_exits 3 1 status --password=wrong

must session_open loser 2
must session loser "SET SESSION wsrep_sync_wait=1" >/dev/null
for _ in 1 2 3; do
    must session loser "BEGIN" >/dev/null
    must session loser "UPDATE t.\`a'b\` SET v = v + 1" >/dev/null
    must sql 1 "UPDATE t.\`a'b\` SET v = v + 1"
    session loser "COMMIT" >>"$LS_WORK/answers"
done
session_close loser
expect_same "three commits lose" 3 "$(grep -c '^ERROR 1213' "$LS_WORK/answers")"
lists_three() { ctl_exits 0 3 conflicts --json && ctl_json 'len(j["latest"]) == 3'; }
expect "conflicts asks all nodes" eventually lists_three
expect "and names table, key and both nodes" ctl_json 'j["total"] == 3 and j["tables"] == [{"table": "t.a\x27b", "count": 3}] and
    [(k["key"], k["count"]) for k in j["keys"]] == [("42", 3)] and
    [(c["loser_node"], c["winner_node"]) for c in j["latest"]] == [("node2", "node1")] * 3'
expect "without PROCESS" ctl_exits 0 3 conflicts --user=plain --since=1h
expect "they are counted" ctl_said "^ +3 +[(]hidden[)]"
expect "and names and keys are hidden" ctl_said "Tables and keys are hidden.*PROCESS"

expect "upgrade-format asks first" ctl_exits 4 2 upgrade-format
expect "and takes no for an answer" exits_with 4 at_terminal n 2 upgrade-format
expect "a dry run succeeds" ctl_exits 0 2 upgrade-format --dry-run
expect "a missing privilege is an error" ctl_exits 3 2 upgrade-format --yes --user=plain
expect "that names it" ctl_said "SUPER"
expect_same "none of these raised the format" 10 "$(status 1 lockstep_format)"
expect "after a yes it is raised" exits_with 0 at_terminal y 2 upgrade-format
expect_same "to 11" 11 "$(status 2 lockstep_format)"
expect "a second time changes nothing" ctl_exits 0 2 upgrade-format
expect "recover refuses a cluster with quorum" ctl_exits 4 1 recover --yes --force --start-command=false

expect "a dry run drains nothing" eval "ctl_exits 0 1 drain --dry-run && [ ! -e '$LS_WORK/disabled1' ]"
mariadb --no-defaults -u app -h 127.0.0.1 -P "$(node_port 1)" --skip-ssl -e "SELECT SLEEP(200)" >/dev/null 2>&1 &
sleeper() { sql 1 "SELECT ID FROM information_schema.PROCESSLIST WHERE INFO LIKE 'SELECT SLEEP%'" | grep .; }
must wait_until 30 sleeper >/dev/null
expect "a drain reports a client that stays" ctl_exits 1 1 drain --timeout=500ms --json
expect "and leaves the node drained" ctl_json 'j["drained"] and j["busy_clients"] == 1'
expect "it cannot count clients without PROCESS" ctl_exits 3 1 drain --user=plain
must sql 1 "KILL $(sleeper)"
expect "once the client has left, it succeeds" ctl_exits 0 1 drain --timeout=60
expect_same "and the node is not the writer" OFF "$(status 1 lockstep_writer)"
expect "the other nodes show it as drained" eventually shows 0 2 '[n["drained"] for n in j["nodes"]] == [True, False, False]'
must node_stop 1
expect "a stopped node is missed" eventually shows 1 2 "[(m['name'], m['group_address']) for m in j['missing']] == [('node1', '127.0.0.1:$(node_group_port 1)')]"
must ctl 2 drain --timeout=0 >/dev/null
must eventually shows 1 3 '[n["drained"] for n in j["nodes"]] == [True, False]'
expect "the last node in rotation is not drained unasked" eval "ctl_exits 4 3 drain && [ ! -e '$LS_WORK/disabled3' ]"
must ctl 2 undrain >/dev/null
node_launch 1 --wsrep-node-name=node2
expect "wait lasts until the node is back" ctl_exits 0 1 wait --synced --timeout=120
expect "undrain removes the file" eval "ctl_exits 0 1 undrain && [ ! -e '$LS_WORK/disabled1' ]"
expect "two nodes of one name are both shown, with a warning" eventually shows 1 3 \
    '[n["name"] for n in j["nodes"] if n["sql"]] == ["node2", "node2", "node3"] and "name of several" in j["problems"][0]["text"]'

must sql 3 "INSERT INTO t.\`a'b\` VALUES (43, 0)"
must kill -STOP "$(node_pid 1)" "$(node_pid 2)"
expect "hung nodes are unreachable, and the third is still shown" eventually shows 1 3 \
    'not j["quorum"] and j["problems"][0]["level"] == "error" and
     [(n["reachable"], n["stale"]) for n in j["nodes"][:2]] == [(False, True)] * 2 and j["nodes"][2]["sql"]' --connect-timeout=1
node_kill 1
node_kill 2
expect "the screen" ctl_exits 1 3 status
expect "says so first" eval "head -n 1 '$LS_WORK/ctl.out' | grep -q 'no quorum'"
expect "and calls no node Synced" eval "! grep -q Synced '$LS_WORK/ctl.out'"
expect "recover asks first" ctl_exits 4 3 recover --json --start-command=false
expect "and names the missing nodes" ctl_json 'j["source"] == "node3" and len(j["missing"]) == 2 and not j["done"]'
expect "with --yes it forces a primary component" ctl_exits 0 3 recover --yes --start-command=false
expect "which takes writes" wait_until 30 sql 3 "INSERT INTO t.\`a'b\` VALUES (44, 0)"
expect_same "and has the earlier ones" "42,43,44" "$(sql 3 "SELECT GROUP_CONCAT(id ORDER BY id) FROM t.\`a'b\`")"
