# One scrub runs at a time, and goes on after a kill. It takes altered tables first, compares accounts, waits for a node
# that is missing, and forgets a difference only when it is disproved. A node that left as inconsistent is shown as that.
# shellcheck shell=bash source=test/cluster/lib/scrub.sh
. "$(dirname "$0")/lib/scrub.sh"
once() { ctl_exits "$1" "${2:-1}" scrub --once --duty=100 --max-pause=30s --connect-timeout=60s "${@:3}"; }
position=

test_begin
position=$LS_WORK/position.json
must with_plugin
must cluster_start 3
must health_start 1
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE a (id INT PRIMARY KEY) SELECT 1 AS id; CREATE TABLE z (id INT PRIMARY KEY, v INT) SELECT 1 AS id;
    CREATE TABLE big (id VARCHAR(20) PRIMARY KEY) SELECT CONCAT('secret', seq) AS id FROM seq_1_to_20000"
expect "an invalid duty is refused" once 2 1 --duty=0
sleep 6 # until those tables are not recent any more
expect "equal nodes are proved equal" once 0 1 --json
all_rows=$(python3 -c 'import json, sys; print(json.load(sys.stdin)["rows"])' <"$LS_WORK/ctl.out")

# A slow scrub, which stays in t.big for a while.
scrub_start 1 --interval=1s --duty=5 --chunk-rows=5 --position-file="$position"
in_big() { status_has "s.get('pass', {}).get('name') == 'big'" && grep -q secret "$position"; }
must wait_until 240 in_big >/dev/null 2>&1
expect "a second scrub is refused, on another node too" once 4 2
expect "a drain does not wait for the scrub's connections" ctl_exits 0 3 drain --timeout=5s --json
expect "... and counts none" ctl_json 'j["clients"] == 0'
must ctl_exits 0 3 undrain
expect "no key value is in the status" eval '! health_get 1 /health | grep -q secret'
must alone 2 "ALTER TABLE t.z ADD w INT"
must sql 1 "CREATE VIEW t.v AS SELECT 1"
expect "an altered table does not wait for its turn" wait_until 240 eval "status_has \"'z' in d\" >/dev/null"
expect "... and the pass is still in the large one" status_has "s['pass']['name'] == 'big'"
must scrub_stop 1 KILL
must alone 2 "ALTER TABLE t.z DROP w"
# Before the position, so only a scrub that begins again would see them.
must alone 3 "DELETE FROM t.a; DELETE FROM t.big WHERE id = 'secret1'"
expect "the scrub goes on where it was killed" eventually once 0 1 --position-file="$position" --json
expect "... and has counted each row once" ctl_json "j['rows'] == $all_rows and j['differences'] == []"
expect "the next one begins again" once 1 2
expect "... and finds both" status_has "d == ['a', 'big'] and s['result'] == 'different'"

must node_stop 3
expect "a scrub without that node is incomplete, and disproves nothing" once 1
expect "... so the differences stay" status_has "d == ['a', 'big'] and s['gap'] == 'node node3'"
expect "nor does verify" ctl_exits 3 1 verify t
expect "... clear them" status_has "d == ['a', 'big']"
scrub_start 2 --interval=1h --duty=100
expect "the daemon waits for the node" eventually grep -q 'Not all nodes can be compared. The scrub waits' "$LS_WORK/scrub2.log"
must node_wipe 3
must node_start 3
expect "after its rebuild the cluster becomes healthy by itself" \
    wait_until 120 eval "status_has \"j['healthy'] and s['result'] == 'equal'\" >/dev/null"
must alone 2 "GRANT SELECT ON t.* TO stray@localhost IDENTIFIED BY 'x'"
expect "an account on one node is found" is_known global_priv
must scrub_stop 2
must alone 2 "DROP USER stray@localhost; INSERT INTO t.a VALUES (2)"
expect "what is excluded may differ" once 0 1 --exclude t.a
expect "verify reports a difference to the cluster too" ctl_exits 1 1 verify t.a
expect "... which shows it" status_has "d == ['a']"
must sql 1 "DROP TABLE t.a"
expect "a table that is dropped differs no more" once 0

must sql 1 "CREATE DATABASE many; $(seq -f 'CREATE TABLE many.t%g (id INT PRIMARY KEY);' 30)"
must tables_equal "1 2" many.t30
must alone 2 "$(seq -f 'INSERT INTO many.t%g VALUES (1);' 30)"
expect "more differences than fit into the status" once 1
expect "... are known as more" status_has "0 < len(d) < 30 and 'have more differences' in str(j['problems'])"
expect "repair takes all" repairs 0 --from node1
expect "... and the cluster is healthy" status_has "j['healthy']"

must alone 3 "DELETE FROM t.z"
must sql 1 "UPDATE t.z SET v = 1"
must cluster_wait_size 2 1 2
expect "a node that is voted out is shown as inconsistent" \
    eventually status_has "[m['reason'] for m in j['missing']] == ['inconsistent'] and 'left as inconsistent' in str(j['problems'])"
expect "... in the metrics" grep -qx 'lockstep_member_inconsistent{member="node3"} 1' <(health_get 1 /metrics)
expect "... and in the events" grep -q 'node3 left as inconsistent' <(health_get 1 /health)
leader=1 other=2
leads 1 || leader=2 other=1
must node_stop 3
must node_start 3
must alone "$leader" "DELETE FROM t.z"
must sql "$other" "UPDATE t.z SET v = 2"
expect "so is a leader" eventually eval "[[ \$(status $other lockstep_missing_row_00) = *node$leader*inconsistent* ]]"
