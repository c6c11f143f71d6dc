# Two replicas in a second site: one SST crosses the link, traffic is compressed, and the lag is true when idle, behind and cut off.
# No route that means "takes writes" accepts a replica.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$LS_ROOT/scripts/lib/replicas.sh"
test_begin
must with_plugin
must spaces_make 3
must replicas_prepare 1 2
must replicas_launch
must health_start 1
must health_start 2 --available-when-read-only --available-when-donor

donors() { grep -oE "Selected [0-9.]+ \(node[0-9]\)" "$(node_log 1)" | grep -o "node[0-9]" | paste -sd ' '; }
expect "the second replica gets its SST from the first" grep -qE "^node1 node[23]$" <<<"$(donors)"

say "  bytes on the link"
arrived() { ip_in "${LS_SPACE[3]}" -json -stats link show eth0 | jq '.[0].stats64.rx.bytes'; }
has_rows() { [ "$(sql 3 "SELECT COUNT(*) FROM t.digits")" = "$1" ]; }
# add_rows FIRST LAST: 1,000 bytes of random digits each.
add_rows() {
    sql 1 "INSERT INTO t.digits SELECT a.seq, GROUP_CONCAT(SUBSTR(CONV(LEFT(MD5(CONCAT(a.seq, '-', b.seq)), 15), 16, 10), -10) SEPARATOR '')
        FROM t.seq_$1_to_$2 a, t.seq_1_to_100 b GROUP BY a.seq"
}
must sql 1 "CREATE DATABASE t; CREATE TABLE t.digits (id INT PRIMARY KEY, v TEXT); CREATE TABLE t.k (k INT PRIMARY KEY)"
before=$(arrived)
must add_rows 1 4000
must eventually has_rows 4000
expect "4 MB of digits in one write-set take less than 60 %" test $(($(arrived) - before)) -lt 2400000
must node_stop 3
for i in 4 5 6 7; do must add_rows $((i * 1000 + 1)) $((i * 1000 + 1000)); done
expect "status names a missing replica" eventually eval 'ctl_exits 1 1 status && ctl_said "^node3 +replica +b +missing"'
expect "which costs no quorum" ctl_said "warning +node3: .*quorum is not affected"
before=$(arrived)
log_mark 3
must node_start 3
expect "so does the same by IST" eval "came_back_by_ist 3 && eventually has_rows 8000 && test \$((\$(arrived) - $before)) -lt 2400000"

say "  idle"
lag_above() { awk -v lag="$(status "$1" lockstep_replica_lag_seconds)" -v limit="$2" 'BEGIN { exit !(lag > limit) }'; }
metric() { health_get "$1" /metrics | awk -v name="$2" '$1 == name { print $2 }'; }
expect "wait ends on a replica" ctl_exits 0 3 wait --timeout 60s
expect "status is healthy, with role, site and lag" eventually eval 'ctl_exits 0 2 status --json &&
    ctl_json "[(n[\"role\"], n.get(\"site\"), n[\"lag\"], n.get(\"lag_seconds\", 9) < 1) for n in j[\"nodes\"]] ==
        [(\"leader\", None, 0, False)] + 2 * [(\"replica\", \"b\", 0, True)]"'
expect "it counts one voter" ctl_json "any('1 working voter' in p['text'] for p in j['problems'])"
expect "the table has them too" eventually eval 'ctl_exits 0 1 status && ctl_said "^node2 +replica +b +Synced +[0-9]+ +0 +0\.[0-9] "'
ctl 1 doctor >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err"
expect "doctor counts no replica for quorum" ctl_said "^warning: quorum on node1$"
for route in / /writer /health; do expect_same "$route refuses a replica" 503 "$(health_code 2 $route)"; done
expect "and so does the agent" grep -q "^down #.*replica" <<<"$(health_agent 2)"
expect "readers get it" eventually health_is 2 "/replica?max_lag_seconds=1" 200
expect "and the only voter" eventually health_is 1 "/replica?max_lag_seconds=1" 200
for bad in 0 -1 soon 5s nan ""; do expect_same "a limit of '$bad' is refused" 400 "$(health_code 2 "/replica?max_lag_seconds=$bad")"; done
expect_same "the metrics have no seqnos to apply" 0 "$(metric 2 lockstep_replica_lag_seqnos)"
expect "but role and site" grep -q '^lockstep_info{.*role="replica",site="b"' <<<"$(health_get 2 /metrics)"

say "  behind"
(sql 2 "FLUSH TABLES WITH READ LOCK; SELECT SLEEP(300)" >/dev/null 2>&1) 9>&- &
sleeper() { sql 2 "SELECT id FROM information_schema.processlist WHERE info = 'SELECT SLEEP(300)'" | grep .; }
must eventually sleeper
must sql 1 "INSERT INTO t.k VALUES (1); INSERT INTO t.k VALUES (2); INSERT INTO t.k VALUES (3)"
expect "a replica that applies nothing lags" eventually lag_above 2 5
expect_same "by those commits" 3 "$(status 2 lockstep_replica_lag_seqnos)"
expect "readers leave it" eventually health_is 2 /replica 503
expect_same "unless they accept that lag" 200 "$(health_code 2 "/replica?max_lag_seconds=600")"
expect "the voter's metrics show it" eventually eval "[[ \$(metric 1 'lockstep_member_lag_seconds{member=\"node2\"}') =~ ^([5-9]|[1-9][0-9]+)(\\.|$) ]]"
expect "status warns" eval 'ctl_exits 1 1 status && ctl_said "warning +node2: lags by [0-9]+ s"'
expect "the other replica is current" eventually replica_is_current 3
must sql 2 "KILL $(sleeper)"
expect "it catches up" eventually health_is 2 "/replica?max_lag_seconds=1" 200

say "  cut off, while nothing is written"
must space_cut 2
expect "readers leave it" eventually health_is 2 "/replica?max_lag_seconds=1" 503
expect "its lag grows" eventually lag_above 2 4
expect "and it claims no number of seqnos" test -z "$(status 2 lockstep_replica_lag_seqnos)"
must space_mend 2
expect "it returns" eventually health_is 2 "/replica?max_lag_seconds=1" 200
