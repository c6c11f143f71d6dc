# A transaction waits for its replay behind a LOCK TABLES session, which then writes. That session gets error 1927, and the node goes on.
# Other writers wait for the replay, and so cannot overwrite its rows.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/../../scripts/lib/session.sh"
THREADS=1
test_begin
must with_plugin
must cluster_start 2
must sql 1 "CREATE DATABASE d; USE d; CREATE TABLE gate (id INT PRIMARY KEY AUTO_INCREMENT); CREATE TABLE z LIKE gate;
    CREATE TABLE r (id INT PRIMARY KEY, v INT); INSERT INTO r VALUES (1, 0), (2, 0)"
must tables_equal "1 2" d.gate d.z d.r

is_past() { [ "$(status 1 lockstep_ordered_seqno)" -gt "$1" ]; }
has_replays() { [ "$(status 1 wsrep_local_replays)" = "$1" ]; }
runs() { [ "$(sql 1 "SELECT COUNT(*) FROM information_schema.processlist WHERE info LIKE '$1%' AND time >= 1")" = 1 ]; }
says() { is_silent session "$1" "$2"; }
for name in gate locker victim writer; do must session_open $name 1; done

# The victim has only locked row 1. Node 2 changes that row, and then waits for d.z.
must says gate "LOCK TABLES d.gate WRITE"
must says locker "LOCK TABLES d.z WRITE"
must says victim "BEGIN; SELECT v INTO @v FROM d.r WHERE id = 1 LOCK IN SHARE MODE; UPDATE d.r SET v = v + 1 WHERE id = 2"
must sql 2 "BEGIN; INSERT INTO d.gate VALUES (); UPDATE d.r SET v = 5 WHERE id = 1; INSERT INTO d.z VALUES (); COMMIT"
seqno=$(status 2 wsrep_last_committed)
session_send victim COMMIT
must wait_until 30 is_past "$seqno"
must says gate "UNLOCK TABLES"
must wait_until 30 has_replays 1

session_send writer "SET wsrep_sync_wait = 0; UPDATE d.r SET v = v + 10 WHERE id = 2"
must wait_until 30 runs "UPDATE d.r"
session_send locker "INSERT INTO d.z VALUES (1000)"
expect "the lock holder gets 1927" timeout 30 grep -q '^ERROR 1927 ' <&"${LS_SESSION_OUT[locker]}"
must is_silent session_answer victim
expect_silent "the other writer is retried after the replay" session_answer writer
expect "the nodes are equal" tables_equal "1 2" d.gate d.z d.r
expect_same "no update is lost" "5,11" "$(sql 2 "SELECT GROUP_CONCAT(v ORDER BY id) FROM d.r")"
expect_same "the lock holder's row is nowhere" 0 "$(sql 2 "SELECT COUNT(*) FROM d.z WHERE id = 1000")"
