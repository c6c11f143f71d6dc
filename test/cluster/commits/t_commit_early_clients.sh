# What clients see of early commits, in a thread pool of one. The OK waits for the logs, a causal reader sees no early row,
# and the loss of quorum closes the connection, also after a replay.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/early.sh"
. "$(dirname "$0")/../../scripts/lib/session.sh"
profile_without binlog "nothing is visible early with it"
NODE_CNF=$'thread-handling=pool-of-threads\nthread-pool-size=1'
without_switch # its named locks must change hands while the logs are held
needs_patches "early commits"
test_begin
must early_prepare
must cluster_start 3
must keys_table 1 t.k
must sql 1 "CREATE TABLE t.gate (id INT PRIMARY KEY AUTO_INCREMENT); CREATE TABLE t.r (v INT PRIMARY KEY); INSERT INTO t.r VALUES (0)"
for name in reader gate; do must session_open $name 1; done
says() { is_silent session "$1" "$2"; }
isolate() { must sql 1 "SET GLOBAL wsrep_provider_options='gmcast.isolate=$1'"; }

must wait_until 60 try_early is_visible 2 3
expect "the client waits for the logs, while others are served" kill -0 "$writer"
let_go
expect "and then gets its OK" wait "$writer"

stays_late() { ! wait_until 2 commits_early; }
for begin in "START TRANSACTION READ ONLY" "SET autocommit=0; SELECT v INTO @v FROM t.r"; do
    must says reader "SET wsrep_sync_wait=1; $begin"
    expect "nothing commits early after '$begin'" stays_late
    must says reader "COMMIT; SET autocommit=1"
    expect "until that transaction ends" wait_until 30 commits_early
done

# The victim has only locked the row that node2 changes, so it passes certification and is replayed.
waits_for() { [ "$(sql 1 "SELECT COUNT(*) FROM information_schema.processlist WHERE state = '$1'")" = 1 ]; }
has_sent() { [ "$(status 1 wsrep_replicated)" -gt "$1" ]; }
try_replay() {
    local sent
    key=replayed$((tries += 1))
    sent=$(status 1 wsrep_replicated)
    must says gate "DO GET_LOCK('commit', 60); LOCK TABLES t.gate WRITE"
    sql 1 "BEGIN; SELECT v INTO @v FROM t.r FOR UPDATE; INSERT INTO t.k VALUES ('$key'); DO GET_LOCK('commit', 60); COMMIT" 2>/dev/null &
    writer=$!
    must wait_until 30 waits_for "User lock"
    must sql 2 "BEGIN; INSERT INTO t.gate VALUES (); UPDATE t.r SET v = v + 1; COMMIT"
    must wait_until 30 waits_for "Waiting for table metadata lock"
    hold 2 3
    must says gate "DO RELEASE_LOCK('commit')"
    wait_until 2 has_sent "$sent"
    must says gate "UNLOCK TABLES"
    wait_until 2 is_visible && return
    let_go
    wait "$writer"
    return 1
}
must wait_until 60 try_replay
isolate 1
expect "a client whose node loses quorum gets no OK" got_no_ok
expect_different "although its transaction was replayed" 0 "$(status 1 wsrep_local_replays)"
expect "the node says so" log_says 1 "Closing connection .* The outcome is unknown"
let_go
isolate 0
must node_wait 1 60
expect "and rejoins with the cluster's rows" tables_equal "1 2 3" t.k t.r

must sql 1 $'DELIMITER //\nCREATE FUNCTION t.put(v TEXT) RETURNS INT BEGIN INSERT IGNORE INTO t.k VALUES (v); RETURN 1; END'
must wait_until 60 try_early is_visible 2 3
declare -A retries
again="INSERT IGNORE INTO t.k VALUES ('$key')"
for verb in "$again" "REPLACE INTO t.k VALUES ('$key')" "SELECT t.put('$key')" "SET autocommit=0, wsrep_sync_wait=1; $again; COMMIT" \
    "BEGIN; UPDATE t.k SET k = k WHERE k = '$key'; BEGIN" "SET autocommit=0; $again; SET autocommit=1"; do
    sql 1 "$verb" >/dev/null 2>&1 &
    retries[$verb]=$!
done
all_wait() { [ "$(sql 1 "SELECT COUNT(*) FROM information_schema.processlist WHERE command = 'Query' AND time_ms > 300")" -gt ${#retries[@]} ]; }
expect "retries that find the early row wait too" wait_until 10 all_wait
expect_same "a transaction that only reads does not" "$key" "$(sql 1 "BEGIN; SELECT k FROM t.k WHERE k = '$key'; COMMIT")"
isolate 1
for verb in "${!retries[@]}"; do writer=${retries[$verb]} expect "$verb gets no OK for it" got_no_ok; done
expect "nor does the first writer" got_no_ok
let_go
