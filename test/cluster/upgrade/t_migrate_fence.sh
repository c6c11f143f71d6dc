# A fence holds through crashes and restarts until it is lifted, and a node that went past it receives an SST.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/migrate.sh
. "$(dirname "$0")/lib/migrate.sh"
test_begin
NODE_CNF=loose-plugin-wsrep-provider=ON # the default of MariaDB 11
must with_plugin
must cluster_start 3
must keys_table 1 t.k
must mark_files 1 2 3

position() { python3 -c 'import json, sys; print(json.load(sys.stdin)["position"])' <"$LS_WORK/ctl.out"; }
write_rows() { sql "$1" "$(for i in $(seq 20); do echo "INSERT INTO t.k VALUES ('$2 $i');"; done)"; }
has_settled() { node_is_dead "$1" || sql "$1" "SELECT 1" >/dev/null 2>&1; }

flush=$(sql 2 "SELECT @@innodb_flush_log_at_trx_commit")
must migrate 0 fence --to galera --yes
expect "status fails on a fenced cluster" ctl_exits 1 1 status
expect "and says who has fenced it" ctl_said "node1.* rejects queries, because .*@.* has begun a migration to Galera"
expect "doctor fails too" ctl_exits 1 1 doctor
expect "and says the same" ctl_said "The node rejects all queries"
must migrate 0 unfence --yes
expect_same "the fence has restored the flush setting" "$flush" "$(sql 2 "SELECT @@innodb_flush_log_at_trx_commit")"
must node_stop 3
expect "a fence that was called off is gone after a restart" node_start 3

# node1 is switched and takes writes. The other two crash, and are started as they are.
for i in 2 3; do must sql "$i" "SET GLOBAL innodb_flush_log_at_timeout=300"; done # only the fence flushes
load_start a 2 t.k
must load_grows a
must migrate 0 fence --to galera --yes --json
at=$(position)
node_kill 2
node_kill 3
load_stop a
must node_stop 1
must run_switch 1 galera --position "$at" --bootstrap
must node_start 1 --wsrep-new-cluster
must write_rows 1 galera
log_mark 2 3
for i in 2 3; do node_launch "$i"; done
for i in 2 3; do must wait_until 60 has_settled "$i"; done
for i in 2 3; do
    expect "node$i takes no write" eval "! sql $i \"INSERT INTO t.k VALUES ('past the fence $i')\" 2>/dev/null"
    expect "and says why" log_adds "$i" "This node is in the middle of a migration .*@"
done
for i in 2 3; do
    node_kill "$i"
    must run_switch "$i" galera --position "$at"
    must node_start "$i"
done
expect "nodes that crashed at the fence need no SST" kept_files 1 2 3
expect "verify passes" migrate 0 verify
expect "it says that there was none" ctl_said "^No node has received an SST"
expect "and what it has not proved" ctl_said "not that their rows are equal"
expect "nothing acknowledged is lost" nothing_lost a 3 t.k
expect "the same rows everywhere" tables_equal "1 2 3" t.k
expect_same "Galera flushes at each commit" 1 "$(sql 2 "SELECT @@innodb_flush_log_at_trx_commit")"

expect "check predicts the steps" ctl_exits 0 1 migrate check --json
in_turn=$(grep -c 'stopped one after the other' "$LS_WORK/ctl.out")
cp "$LS_WORK/ctl.out" "$LS_WORK/check.out"
must migrate 0 fence --to lockstep --yes --json
expect "the fence follows them" ctl_json "j['isolated'] != $in_turn"
expect "command by command" ctl_json \
    "json.dumps(j['steps']).replace(j['position'], 'UUID:SEQNO') == json.dumps(json.load(open('$LS_WORK/check.out'))['steps'])"
expect_silent "and prints no error" cat "$LS_WORK/ctl.err"
cp "$LS_WORK/ctl.out" "$LS_WORK/fence.out"
expect "status fails on a fenced Galera cluster" ctl_exits 1 1 status
expect "and says that it is fenced" ctl_said "node1.* rejects (all queries|queries, because)"
cp "$LS_WORK/fence.out" "$LS_WORK/ctl.out"
must follow_steps lockstep
expect "back under Lockstep without an SST" ctl_json 'j["sst"] == [] and not j["rows_compared"]'
expect "and with the status plugin" is_value "$(status 2 lockstep_version)"

# The operator lifts the fence on two nodes although node1 runs Galera, and later fences and switches those two.
must migrate 0 fence --to galera --yes --json
at=$(position)
must cluster_stop
must run_switch 1 galera --position "$at" --bootstrap
must node_start 1 --wsrep-new-cluster
must write_rows 1 "kept"
for i in 2 3; do
    must run_switch "$i" lockstep 2>"$LS_WORK/switch.err"
    expect "lifting the fence on node$i warns" grep -q "two clusters will take writes" "$LS_WORK/switch.err"
    node_launch "$i"
done
for i in 2 3; do must node_wait "$i"; done
must cluster_wait_size 2 2 3
must sql 2 "INSERT INTO t.k VALUES ('past the fence')"
expect "a fence without node1 is refused" ctl_exits 4 2 migrate fence --to galera --yes --state="$LS_WORK/second.json"
must ctl_exits 0 2 migrate fence --to galera --yes --json --state="$LS_WORK/second.json" \
    --node "$(node_dir 2)/sock" --node "127.0.0.1:$(node_port 3)"
at=$(position)
for i in 2 3; do must node_stop "$i"; done
for i in 2 3; do
    must run_switch "$i" galera --position "$at" 2>"$LS_WORK/switch.err"
    expect "switch says that node$i went past the fence" grep -q "went past the fence.*will be lost" "$LS_WORK/switch.err"
    must node_start "$i"
done
expect "verify passes again" migrate 0 verify --json
expect "and names the SSTs" ctl_json 'sorted(j["sst"]) == ["node2", "node3"]'
expect "the same rows everywhere again" tables_equal "1 2 3" t.k
