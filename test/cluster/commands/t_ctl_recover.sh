# shellcheck shell=bash
# lockstepctl position and recover on stopped nodes, and status while a server waits for quorum.
NODE_OPTIONS="evs.suspect_timeout=PT60S;cluster.managed=no" # no commit may sync InnoDB
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
test_begin
# node1 keeps its log as usual, node2 encrypts it, and node3 has it on another path.
must cluster_prepare 3
echo "1;$(openssl rand -hex 32)" >"$LS_WORK/key"
mkdir "$LS_WORK/log3"
chmod 600 "$LS_WORK/key"
server_owns "$LS_WORK/key" "$LS_WORK/log3"
NODE_OPTIONS="$NODE_OPTIONS;log.key_file=$LS_WORK/key" node_configure 2
NODE_OPTIONS="$NODE_OPTIONS;gcache.dir=$LS_WORK/log3" node_configure 3
must cluster_launch
must keys_table 1 t.k
uuid=$(status 1 wsrep_cluster_state_uuid)

# on I ARG...: as root on that node, which needs no more than its option file.
on() { "$(ctl_program)" --defaults-file="$(node_dir "$1")/my.cnf" --socket="$(node_dir "$1")/sock" --user=app "${@:2}" </dev/null; }
files() { (cd "$(node_dir "$1")/data" && find . -type f -printf '%p %s %T@ %u\n' | sort && md5sum grastate.dat lockstep-*) | md5sum; }
state() { echo "$(node_dir "$1")/data/grastate.dat"; }
# The start command asks this shell to launch the node, so that the test owns the process.
mkfifo "$LS_WORK/start"
recover_and_start() {
    local i=$1 pid
    shift
    exits_with 0 on "$i" recover --yes --start-command="echo go >$LS_WORK/start" "$@" &
    pid=$!
    timeout 60 cat "$LS_WORK/start" >/dev/null && node_launch "$i" --wsrep-new-cluster
    wait "$pid"
}

must sql 3 "INSERT INTO t.k VALUES ('all')"
node_kill 3
for n in 1 2 3 4 5; do must sql 2 "INSERT INTO t.k VALUES ('without node3 $n')"; done
last=$(status 2 wsrep_last_committed)
node_kill 2
node_kill 1
before=$(files 2)
expect "position reads a crashed node" exits_with 0 on 2 position --json
expect "whose log has every commit" ctl_json "j['node'] == 'node2' and j['cluster_uuid'] == '$uuid' and j['seqno'] >= $last and
    j['grastate']['seqno'] == -1 and not j['running'] and j['usable']"
cp "$LS_WORK/ctl.out" "$LS_WORK/2.json"
on 1 position --json >"$LS_WORK/1.json"
on 3 position --json >"$LS_WORK/3.json"
expect "a dry run shows the plan" exits_with 0 on 2 recover --dry-run --start-command=false
expect "with the missing nodes" ctl_said "^Missing: .*node1.*would be lost"
expect_same "neither changes a file" "$before" "$(files 2)"
expect "the files of one node are not taken for another socket's" exits_with 3 on 2 recover --dry-run --socket="$(node_dir 1)/sock"
expect "a directory that does not exist is an error" exits_with 3 on 2 position "$LS_WORK/nowhere"
expect "so is an encrypted log without its key" ctl_exits 3 2 position "$(node_dir 2)/data"
expect "so is a file that is no position" exits_with 2 on 2 recover --start-command=false "$(state 1)"

expect "a node with older data is refused" exits_with 4 on 3 recover --yes --start-command=false "$LS_WORK/2.json"
expect "with the seqnos that would be lost" ctl_said "^Seqnos [0-9]+ to [0-9]+, which node2 has, would be lost"
expect "and the better node" ctl_said "node2 has newer data"
expect "survivors with a quorum need no recovery" exits_with 4 on 1 recover --yes --json --start-command=false "$LS_WORK"/[23].json
expect "and the plan says so" ctl_json 'j["quorum"] and j["missing"] == []'
touch "$(node_dir 3)/data/sst_in_progress"
expect "an interrupted SST is reported" exits_with 1 on 3 position
expect "and never bootstrapped" exits_with 4 on 3 recover --yes --force --keep-commits --start-command=false
rm "$(node_dir 3)/data/sst_in_progress"
printf 'uuid: 00000000-0000-0000-0000-000000000000\nseqno: -1\nsafe_to_bootstrap: 0\nddl: %s:%s\n' "$uuid" "$last" >"$(state 1)"
expect "a node that crashed during DDL can be marked" exits_with 0 on 1 recover --yes --start-command=
must exits_with 0 on 1 position --json
expect "and keeps that knowledge" ctl_json "j['grastate'] == {'uuid': None, 'seqno': -1, 'safe_to_bootstrap': True, 'ddl_seqno': $last}"
cp "$(state 2)" "$LS_WORK/grastate"
expect "a start command that fails" exits_with 3 on 2 recover --yes --start-command="exit 7"
expect "is named" ctl_said "'exit 7' ended with exit status 7"
expect "and leaves no mark" cmp "$(state 2)" "$LS_WORK/grastate"

node_launch 2
must health_start 2
waits() { ! on 2 status --json >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err" && grep -q 'accepts no SQL connections yet.*node1' "$LS_WORK/ctl.out"; }
expect "status shows what a starting server waits for" wait_until 60 waits
expect "as an error of that node" ctl_json 'not j["quorum"] and j["problems"][0]["node"] == "node2"'
health_get 2 /health >"$LS_WORK/ctl.out"
expect "so does the health daemon" ctl_json 'j["answers"] and not j["up"] and j["node"] == "node2" and "node1" in " ".join(j["reasons"])'
expect "which keeps it out of rotation" health_is 2 / 503
expect "position works meanwhile" exits_with 0 on 2 position --json
expect "and knows that the server runs" ctl_json "j['running'] and j['seqno'] >= $last"
expect "recover wants it stopped" exits_with 4 on 2 recover --yes --start-command=false
expect "and says so" ctl_said "Stop it"
node_kill 2
health_get 2 /health >"$LS_WORK/ctl.out"
expect "a killed server does not answer, although its socket is left" ctl_json 'not j["answers"]'

expect "recover bootstraps the survivor" recover_and_start 2
expect "and says what becomes of the missing nodes" ctl_said "^Rebuild .*node1.*: move the data directory aside"
must node_wait 2
expect_same "in the same cluster" "$uuid" "$(status 2 wsrep_cluster_state_uuid)"
expect_same "with every acknowledged row" 6 "$(sql 2 "SELECT COUNT(*) FROM t.k")"
expect "a stopped node is refused beside a primary component" exits_with 4 on 3 recover --yes --force --start-command=false
expect "which is named" ctl_said "node2 is in a primary component"
must node_start 3
expect "it joins normally" tables_equal "2 3" t.k

node_kill 3
sed "s/^port=.*/port=$(node_port 2)/" "$(node_dir 3)/my.cnf" >"$LS_WORK/same_port.cnf"
expect "beside a dead server, status asks the nodes of the option files" \
    ctl_exits 1 3 status --json --no-defaults=0 --defaults-file="$LS_WORK/same_port.cnf"
expect "and shows them" ctl_json 'any(n["name"] == "node2" and n["sql"] for n in j["nodes"]) and
    any("cannot connect" in p["text"] for p in j["problems"])'
must node_start 3
must node_stop 3
must sql 2 "INSERT INTO t.k VALUES ('only in the log')"
node_kill 2
printf 'uuid: 00000000-0000-0000-0000-000000000000\nseqno: -1\n' >"$(state 2)"
expect "a node without a position is refused" exits_with 4 on 2 recover --yes --start-command=false
expect "--keep-commits continues the log's cluster" recover_and_start 2 --keep-commits
must node_wait 2
expect_same "with its UUID" "$uuid" "$(status 2 wsrep_cluster_state_uuid)"
expect_same "and its last commit" 7 "$(sql 2 "SELECT COUNT(*) FROM t.k")"
must node_stop 2
expect "a clean stop removes the status socket" test ! -e "$(node_dir 2)/sock.lockstep"

must node_wipe 1
expect "an empty node is refused" exits_with 4 on 1 recover --yes --start-command=
expect "unless forced" exits_with 0 on 1 recover --yes --force --start-command=
expect_same "the server's user owns the new file" "$(stat -c %U "$(node_dir 1)/data")" "$(stat -c %U "$(state 1)")"
expect "and it bootstraps" node_start 1 --wsrep-new-cluster
