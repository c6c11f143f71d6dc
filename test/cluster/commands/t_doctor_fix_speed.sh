# shellcheck shell=bash disable=SC2016 # backticks are in the fixes
# Follows doctor's fixes for what it measures: each finding goes, and the nodes are equal afterwards.
# shellcheck source=test/cluster/lib/doctor.sh
. "$(dirname "$0")/lib/doctor.sh"
profile_without slow_syncs "the test slows one disk itself"
test_begin
must spaces_make 2
must with_plugin
must gcc -shared -fPIC -o "$LS_WORK/lag_sync.so" "$LS_ROOT/test/cluster/lag_sync.c" -ldl
must cluster_prepare 2
for i in 1 2; do remove_option $i gcache.size; done
must disk_make 2 4000
must node_start 1 --wsrep-new-cluster
NODE_PRELOAD="${NODE_PRELOAD:-} $LS_WORK/lag_sync.so"
must node_start 2
must keys_table 1 t.k t.load
must sql 1 "CREATE TABLE t.hot (id INT PRIMARY KEY, n INT, b LONGBLOB); INSERT INTO t.hot VALUES (1, 0, '')"
# Only node2 is examined, after writes that renew the measurements.
write="UPDATE t.hot SET n = n + 1;"
consult() { sql 1 "$write" && examine 2 --node "$(node_dir 2)/sock"; }

must fallocate -l $(($(disk_room "${LS_DISK[2]}") - 800000))K "${LS_DISK[2]}/filler"
limit_is_least() { [ "$(status 2 lockstep_log_limit_bytes)" = $((128 << 20)) ]; }
must eventually limit_is_least
expect "a gcache.size that is not set is not blamed" gets_cured log-retention ""
for i in $(seq 9); do must sql 1 "INSERT INTO t.hot VALUES (2, 0, REPEAT('x', 4 << 20)); DELETE FROM t.hot WHERE id = 2"; done
advised log-retention "holds about" "Free space on its disk"
follow disk-space "data disk" "Free space on it" disk_clear "${LS_DISK[2]}"

must session_open a 2
must session_open b 1
for i in $(seq 105); do
    session a "SET wsrep_sync_wait = 15; BEGIN; ${write%;}" && session b "${write%;}" && session a COMMIT
done >/dev/null
advised conflicts "" 'Find the rows with `lockstepctl conflicts`, and write them on one node only'
expect "that command names the table" eval "ctl_exits 0 2 conflicts && ctl_said t.hot"

must touch "$(node_dir 2)/data/lag_sync"
advised sync-time "write-set log" "Stop the node, move its lockstep-* files to a faster disk or to one of their own, set gcache.dir"
must node_stop 2
LS_DISK[3]=$LS_WORK/fast
must mkdir "$LS_WORK/fast"
must mount -t tmpfs -o size=2g,uid=mysql tmpfs "$LS_WORK/fast"
must mv "$(node_dir 2)"/data/lockstep-* "$LS_WORK/fast/"
add_options 2 "gcache.dir=$LS_WORK/fast"
log_mark 2
must node_start 2
expect "the node has kept its log" came_back_by_ist 2
must sql 2 "$(yes "$write" | head -n 200)"
cured

must sql 2 "FLUSH LOCAL STATUS"
must make_slow 2 t.load
load_start w 1 t.load
advised flow-control "" "FLUSH STATUS starts a new measurement"
# shellcheck disable=SC2154 # set by make_slow
kill "$holder"
load_stop w
must eventually tables_equal "1 2" t.load
must sql 2 "FLUSH STATUS"
cured

must space_narrow 2 2mbit
# Another program fills the link to node2.
in_space 2 timeout 300 socat -u TCP-LISTEN:5000 OPEN:/dev/null 9>&- &
setsid nsenter "--net=/run/netns/${LS_SPACE[1]}" socat -u OPEN:/dev/zero "TCP:$(node_host 2):5000,retry=30" 9>&- &
LS_PID[bulk]=$!
disown $!
advised round-trip "" "check the network and their load"
server_end_session "${LS_PID[bulk]}"
unset "LS_PID[bulk]"
must space_widen 2
cured
expect "the nodes are equal" stay_equal 1 2
