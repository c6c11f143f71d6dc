# A pause of a node during GRANTs or replicated MyISAM writes makes no node leave. An origin that stays away for longer than the
# cluster waits has changed alone: it ends, so that its service manager restarts it.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
other_engines keep
test_begin
must gcc -shared -fPIC -o "$LS_WORK/hold_ddl.so" shims/hold_ddl.c
NODE_PRELOAD=$LS_WORK/hold_ddl.so
NODE_CNF="wsrep_mode=REPLICATE_MYISAM"
NODE_OPTIONS="evs.suspect_timeout=PT8S"
must cluster_start 2
must sql 1 "CREATE DATABASE d; CREATE TABLE d.m (i INT PRIMARY KEY) ENGINE=MyISAM; CREATE USER u"
hold=$(node_dir 1)/data/hold_ddl

pause() { kill -STOP "$(node_pid "$1")" && sleep 2.5 && kill -CONT "$(node_pid "$1")"; }
state_of() { sql "$1" "SET wsrep_sync_wait = 15; SELECT COUNT(*) FROM d.m; SELECT COUNT(*) FROM mysql.db WHERE user = 'u';
    SELECT table_name FROM information_schema.views WHERE table_schema = 'd' ORDER BY 1" | paste -sd ' '; }
# begin VIEW: node1 stands in the middle of creating it, before it has told the cluster anything.
begin() {
    echo "./d/$1.frm" >"$hold"
    sql 1 "CREATE VIEW d.$1 AS SELECT 1" &
    statement=$!
    until [ -e "$hold.reached" ] || ! kill -0 "$statement"; do sleep 0.01; done
}

begin v
kill -STOP "$(node_pid 1)"
rm "$hold" "$hold.reached"
must pause 1
expect "the origin pauses inside a statement, which succeeds" wait "$statement"
expect_same "  on both nodes" "0 0 v, 0 0 v" "$(state_of 1), $(state_of 2)"

writes() {
    local i=0
    until [ -e "$LS_WORK/enough" ]; do
        i=$((i + 1))
        sql 1 "GRANT SELECT ON d$i.* TO u; INSERT INTO d.m VALUES ($i); REVOKE SELECT ON d$i.* FROM u; GRANT INSERT ON d$i.* TO u" || return 1
    done
    echo "$i" >"$LS_WORK/written"
}
writes &
writer=$!
for node in ${PAUSED:-1 2 1}; do
    sleep 0.5
    must pause "$node"
done
touch "$LS_WORK/enough"
expect "pauses under GRANTs and MyISAM writes fail no statement" wait "$writer"
written=$(cat "$LS_WORK/written")
expect_same "  and both nodes have them all" "$written $written v, $written $written v" "$(state_of 1), $(state_of 2)"

must sql 2 "SET GLOBAL wsrep_provider_options = 'pc.weight=2'"
must sql 2 "SET GLOBAL wsrep_provider_options = 'evs.suspect_timeout=PT3S'"
begin w
kill -STOP "$(node_pid 1)"
rm "$hold" "$hold.reached"
must cluster_wait_size 1 2
must node_wait 2
left=$(state_of 2)
kill -CONT "$(node_pid 1)"
wait "$statement"
if [[ $left != *w ]]; then # else it had said "execute" before the pause
    expect "an origin that was removed meanwhile ends" ends_within 60 1
    expect "  and says why" log_says 1 "had a different outcome on this node"
    : >"$(node_log 1)" # the abort is no crash
    : >"$(node_dir 1)/output"
    node_launch 1
fi
must node_wait 1
expect_same "  and is equal after its return" "$left" "$(state_of 1)"
