# `lockstepctl log` shows what was committed and nothing else, and `log export` writes it as a binary log.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
profile_without log_key "it compares a log in clear with an encrypted one"
test_begin
must cluster_prepare 2
echo "1;$(openssl rand -hex 32)" >"$LS_WORK/keys"
chmod 600 "$LS_WORK/keys"
server_owns "$LS_WORK/keys"
NODE_OPTIONS="gcache.size=8M" node_configure 1
NODE_OPTIONS="gcache.size=8M;log.key_file=$LS_WORK/keys" node_configure 2
must cluster_launch
synced() { sql "$1" "SET wsrep_sync_wait=15; $2"; }
lacks() { ! grep -E -- "$1" "$LS_WORK/ctl.out"; }
lines() { python3 -c 'import json, sys; j = [json.loads(x) for x in open(sys.argv[1])]; sys.exit(not eval(sys.argv[2]))' \
    "$LS_WORK/ctl.out" "$1" || ! ctl_show; }

first=$(($(status 1 wsrep_last_committed) + 1))
setsid "$(ctl_program)" --no-defaults log --from "$(node_dir 1)/data" --follow --json --seqno "$first-" >"$LS_WORK/feed" &
LS_PID[feed]=$!
must synced 1 "CREATE DATABASE t; USE t; CREATE TABLE a (id INT PRIMARY KEY, v TEXT); CREATE TABLE hot (id INT PRIMARY KEY, n INT);
    INSERT INTO hot VALUES (1, 0); INSERT INTO a SELECT seq, 'old' FROM seq_1_to_100; CREATE USER u IDENTIFIED BY 'sec''ret'"
must synced 2 "CREATE TABLE t.copy (PRIMARY KEY (id)) SELECT * FROM t.a; UPDATE t.a SET v = 'new' WHERE id <= 3"
updated=$(status 2 wsrep_last_committed)
must synced 2 "USE t; SET wsrep_trx_fragment_size=20000; BEGIN; INSERT INTO a SELECT seq, 'rolled back' FROM seq_1000_to_9000; ROLLBACK"
must synced 1 "USE t; SET wsrep_trx_fragment_size=200000; INSERT INTO a SELECT seq, REPEAT('s', 1000) FROM seq_10001_to_14000"
streamed=$(status 1 wsrep_last_committed)
expect "node1 refuses a DDL statement" eval "! synced 1 'LOCK TABLES t.hot READ; SET alter_algorithm=INSTANT; ALTER TABLE t.a ADD refused INT' 2>/dev/null"
writers=()
for i in 1 2; do
    yes "UPDATE t.hot SET n = n + 1;" | head -n 400 | client "$i" --init-command="SET wsrep_sync_wait = 0" --force 2>/dev/null &
    writers+=($!)
done
wait "${writers[@]}"
must synced 1 "DELETE FROM t.a WHERE id <= 50"
last=$(status 1 wsrep_last_committed)
must synced 2 "SELECT 1" >/dev/null

expect "log lists an encrypted log" ctl_exits 0 2 log --since "10 minutes ago"
expect "with origin, table and rows" ctl_said "^$updated .* node2  t.a: 3 updated"
expect "and the statement" ctl_said "DELETE FROM t.a WHERE id <= 50"
expect "a stream appears once" ctl_said "^$streamed .* t.a: 4000 inserted"
expect "passwords are masked" ctl_said "<masked>$"
expect "entirely" lacks "sec.*ret"
expect "what was rolled back or refused is left out" lacks "rolled back|refused"
must ctl_exits 0 1 log --table t.hot --json
expect "so is what failed certification" lines "sum(t['tables'][0]['updated'] for t in j if t['tables']) == $(synced 1 "SELECT n FROM t.hot")"
must ctl_exits 0 1 log --min-rows 101 --seqno "$first-" --json
expect "--min-rows filters" lines "[t['seqno'] for t in j] == [$streamed]"
must ctl_exits 0 2 log --seqno "$streamed" --json
expect "a stream is found from its commit, segments later" lines "j[0]['rows'] == 4000"
must ctl_exits 0 1 log --until yesterday
expect "--until filters" ctl_said "No transaction matches"
expect "an invalid time is a usage error" ctl_exits 2 1 log --since soon
must ctl_exits 0 1 log show "$updated"
expect "log show names the columns" ctl_said "before: id=3, v='old'"
expect "a fragment has no transaction" ctl_exits 1 1 log show "$((streamed - 1))"

must ctl_exits 0 2 log --json --seqno "$first-$last"
expect "the feed of one node equals the list of the other" eventually cmp "$LS_WORK/feed" "$LS_WORK/ctl.out"
kill "${LS_PID[feed]}"
unset "LS_PID[feed]"

for i in 1 2; do must ctl_exits 0 "$i" log export "$LS_WORK/binlog$i" --seqno "$first-$last"; done
expect "both nodes export the same bytes" cmp "$LS_WORK/binlog1" "$LS_WORK/binlog2"
expect "an existing file is kept" ctl_exits 4 1 log export "$LS_WORK/binlog1"
sums() { for table in t.a t.hot t.copy; do table_sum 1 "$table"; done; }
before=$(sums)
must sql 1 "DROP DATABASE t; DROP USER u"
mariadb-binlog --no-defaults --verify-binlog-checksum "$LS_WORK/binlog2" >"$LS_WORK/replay.sql"
expect "mariadb-binlog reads the export" test $? = 0
expect "and it replays" eval "replay_on 1 <'$LS_WORK/replay.sql'"
expect_same "to the same rows" "$before" "$(sums)"

# The replay has overfilled the log, so only the newest transactions are sure to be in it.
must synced 1 "UPDATE t.a SET v = 'newest' WHERE id = 51"
updated=$(status 1 wsrep_last_committed)
must synced 1 "DELETE FROM t.a WHERE id <= 60"
last=$(status 1 wsrep_last_committed)
must synced 2 "SELECT 1" >/dev/null
must cluster_stop
expect "a stopped node is read" ctl_exits 0 2 log show "$updated" --from "$(node_dir 2)/data" --key-file "$LS_WORK/keys"
expect "with numbered columns" ctl_said "after:  @1=51, @2='newest'"
expect "a missing key is an error" ctl_exits 3 2 log --from "$(node_dir 2)/data"
segment=$(grep -l --binary "DELETE FROM t.a WHERE id <= 60" "$(node_dir 1)"/data/lockstep-0*.sst | head -n 1)
offset=$(grep -a -b -o "DELETE FROM t.a WHERE id <= 60" "$segment" | head -n 1 | cut -d: -f1)
printf X | dd of="$segment" bs=1 seek="$offset" conv=notrunc status=none
expect "so is a flipped byte" ctl_exits 3 1 log --from "$(node_dir 1)/data"
expect "which is located" ctl_said "seqno $last is corrupt"
