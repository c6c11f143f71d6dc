# A store that is as strict as AWS: signatures, tokens of pages, temporary keys that come late or expire, throttling while the node
# is busy, and versions. backup list shows a truncated object.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
. "$(dirname "$0")/backup/strict_store.sh"
test_begin
NODE_CNF="innodb_log_file_size=32M"
must cluster_start 1
must strict_store_start
must sql 1 "CREATE DATABASE t; CREATE TABLE t.a (id INT PRIMARY KEY)"
reaches_the_end() { eventually is_archived 1 "$(status 1 wsrep_last_committed)"; }

archiver_start 1
must wait_until 30 grep -q s3-credentials-file "$LS_WORK/archiver1"
key_file first
must exits_with 0 connected 1 backup
must sql 1 "INSERT INTO t.a VALUES (0)"
expect "an archiver that started before its credentials were written archives" reaches_the_end
archiver_kill 1

for n in 1 2 3; do
    must sql 1 "INSERT INTO t.a VALUES ($n)"
    must exits_with 0 on 1 archive --once
done
must steer page/1
expect "backup list reads several pages" reaches_the_end
expect "so does a restore" exits_with 0 on 1 restore --to latest --datadir "$LS_WORK/never" --dry-run
expect "by their tokens" test "$(steer count/tokens)" -gt 3
expect_same "and no request was refused" 0 "$(steer count/refusals)"
must steer page/1000

must steer_key second
on 1 backup list >"$LS_WORK/list" 2>&1 &
list=$!
was_refused() { [ "$(steer count/refusals)" -gt 0 ]; }
must wait_until 30 was_refused
key_file second
expect "a command outlasts a key that is renewed after it has expired" wait $list

must sql 1 "CREATE TABLE t.big (id INT PRIMARY KEY, v TEXT); INSERT INTO t.big SELECT seq, REPEAT('x', 4000) FROM t.seq_1_to_20000;
    CREATE TABLE t.hot LIKE t.big; INSERT INTO t.hot SELECT * FROM t.big LIMIT 250"
must steer throttle/on
connected 1 backup --archive-streams 1 --archive-retry-time 10m >"$LS_WORK/throttled" 2>&1 &
backup=$!
must wait_until 60 was_refused
lsn=$(status 1 Innodb_lsn_current)
for ((n = 0; $(status 1 Innodb_lsn_current) < lsn + (80 << 20); n++)); do
    must sql 1 "UPDATE t.hot SET v = REPEAT(MD5($n), 125); DO SLEEP(0.1)"
done
must steer throttle/off
expect "a backup is throttled while the redo log is overwritten twice, and ends well" wait $backup
must exits_with 0 on 1 archive --once
expect "its restore equals the node" exits_with 0 connected 1 backup test

must steer versioning
expect "prune says what a bucket with versions needs" eval "exits_with 0 on 1 backup prune --keep 1 --yes && ctl_said 'noncurrent versions'"

must exits_with 0 connected 1 backup --incremental
must exits_with 0 on 1 archive --once
must exits_with 0 on 1 backup list
must steer 'truncate/stream.00000005'
expect "backup list shows a truncated object, in each backup that needs it" eval "exits_with 1 on 1 backup list --json &&
    ctl_json \"[b['objects_missing'] for b in j['backups']] == [True, True]\""
