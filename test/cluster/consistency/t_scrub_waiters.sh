# The scrub gives way to an application that locks tables, and ends promptly when it is stopped. The lock of a scrub that
# has fallen silent lapses, and the cluster is not healthy until a scrub runs again.
# shellcheck shell=bash source=test/cluster/lib/scrub.sh
. "$(dirname "$0")/lib/scrub.sh"
locks_within() { sql 1 "SET lock_wait_timeout = $1; LOCK TABLES $2 WRITE; UNLOCK TABLES"; }
keeps_locking() { for _ in $(seq 40); do locks_within 3 "$1" && sleep 0.2 || return 1; done; }
reads_slow() { [ "$(sql 1 "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE USER = 'app' AND INFO LIKE '%FROM \`u\`.\`slow\`%' AND TIME_MS > 500")" -gt 0 ]; }
reads_nothing() { [ "$(sql 1 "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE USER = 'app' AND INFO LIKE '%slow%'")" = 0 ]; }
is_locked() { [ "$(sql 1 "SELECT IS_FREE_LOCK('lockstep-scrub')")" = 0 ]; }
is_free() { [ "$(sql "$1" "SELECT IS_FREE_LOCK('lockstep-scrub')")" = 1 ]; }
warns() { status_has "any('scrub has been silent' in p['text'] for p in j['problems'] if p['level'] == 'warning')" >/dev/null; }
stops_within() { kill "${LS_PID[scrub$2]}" && wait_until "$1" eval "! pid_alive ${LS_PID[scrub$2]}"; }

test_begin
must with_plugin
must cluster_start 2
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE a (id INT PRIMARY KEY, n INT); INSERT INTO a VALUES (1, 0);
    CREATE TABLE big (id INT PRIMARY KEY, n INT); INSERT INTO big SELECT seq, 0 FROM seq_1_to_20000;
    CREATE TABLE z (id INT PRIMARY KEY, n INT); INSERT INTO z VALUES (1, 0)"
must alone 2 "UPDATE t.a SET n = 1"

say "a difference opens snapshots, and a large table follows"
repeat_start w 2 "UPDATE t.z SET n = n + 1; DO SLEEP(0.05);"
scrub_start 1 --chunk-rows=1 --duty=20
must wait_until 120 is_locked
expect "LOCK TABLES on a later table does not wait" keeps_locking t.z
expect "... nor on the table that is being read" keeps_locking t.big
expect "the difference is found all the same" is_known a
load_stop w

say "the scrub falls silent without closing its connections"
must wait_until 20 is_locked # it lets go for 5 s between two walks, but for a minute after a failure
kill -STOP "${LS_PID[scrub1]}"
must alone 2 "UPDATE t.a SET n = 0; UPDATE t.z SET n = -1"
expect "its lock lapses within a minute" wait_until 60 eval "is_free 1 && is_free 2"
expect "status warns" wait_until 90 warns
scrub_start 2 --duty=100
expect "the scrub that it advises goes on" is_known z
expect "... and ends the warning" eventually status_has "not any(p['code'] == 'scrub' for p in j['problems'])"
must scrub_stop 2
must session_open holder 1
must session holder "DO GET_LOCK('lockstep-scrub', 60)"
must status_has "True"
before=$(python3 -c 'import json, sys; print(json.load(sys.stdin)["jobs"]["scrub"]["version"])' <"$LS_WORK/ctl.out")
kill -CONT "${LS_PID[scrub1]}"
sleep 8
expect "the first scrub wakes up without its lock, and posts nothing" status_has "s['version'] == $before"
session_close holder
must scrub_stop 1

say "one query reads a table without a key for many seconds"
must sql 1 "CREATE DATABASE u; USE u; CREATE TABLE slow (a INT); INSERT INTO slow SELECT seq FROM seq_1_to_100000;
    ALTER TABLE slow ADD b BLOB DEFAULT '$(printf %050000d 0)', ALGORITHM=INSTANT"
scrub_start 1 --duty=100 --interval=1s --exclude=t
must wait_until 120 reads_slow
expect "it gives way to LOCK TABLES" locks_within 2 u.slow
must wait_until 120 reads_slow
expect "SIGTERM ends it promptly" stops_within 8 1
expect "... and its query" wait_until 3 reads_nothing
