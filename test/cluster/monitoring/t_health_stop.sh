# shellcheck shell=bash disable=SC2016 # for eval
# During a clean stop, the health endpoint, and so the live page, says that the node is disconnected, and gives no advice for an outage.
# An applier is held in DDL, so that the stop lasts.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must gcc -shared -fPIC -o "$LS_WORK/hold_ddl.so" "$LS_ROOT/test/cluster/shims/hold_ddl.c"
NODE_PRELOAD=$LS_WORK/hold_ddl.so
must with_plugin
must cluster_start 2
must keys_table 1 t.k
must node_stop 2
must node_start 2 "--lockstep-health-port=$(node_health_port 2)" --lockstep-health-listen=127.0.0.1
must wait_until 30 health_is 2 / 200

hold=$(node_dir 2)/data/hold_ddl
echo k.frm >"$hold"
sql 1 "RENAME TABLE t.k TO t.l" &
renaming=$!
must wait_until 30 test -e "$hold.reached"
kill -TERM "$(node_pid 2)"
must wait_until 30 cluster_has_size 1 1
problems() {
    health_get 2 /health | python3 -c 'import json, sys
for problem in json.load(sys.stdin)["problems"]: print(problem["code"], problem["text"])' >"$LS_WORK/problems"
}
must wait_until 30 eval 'problems && grep -qE "^(disconnected|no-quorum) " "$LS_WORK/problems"'
sed 's/^/    | /' "$LS_WORK/problems"
expect "the stop is named" grep -q "^disconnected .*its server is stopping" "$LS_WORK/problems"
expect "  and is no outage" eval '! grep -qE "^(recover|no-quorum|unreachable|missing) " "$LS_WORK/problems"'
rm "$hold"
must wait "$renaming"
must node_stop 2
