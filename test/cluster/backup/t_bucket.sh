# A random history is archived in S3 while the store, the archivers and the nodes are killed; restores equal the state at
# their points. Then all nodes are deleted, and a new cluster is made of the bucket. RESTORE_SEED=N repeats the choices.
PROFILE=production
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
. "$(dirname "$0")/backup/restores.sh"
. "$(dirname "$0")/backup/bucket.sh"
test_begin
RANDOM=${RESTORE_SEED:=$$}
say "  seed $RESTORE_SEED"
url=s3://backups/site/one
NODE_OPTIONS="gcache.size=128M"
must store_start
must cluster_start 3
bucket_files
for i in 1 2 3; do bucket_group $url >>"$(node_dir "$i")/my.cnf"; done
reaches_the_end() { eventually is_archived 1 "$(status 1 wsrep_last_committed)"; }

must sql 1 "CREATE DATABASE t; CREATE TABLE t.t0 (id INT PRIMARY KEY, n INT, v TEXT); CREATE TABLE t.t1 LIKE t.t0;
    CREATE TABLE t.t2 LIKE t.t0; CREATE TABLE t.slow LIKE t.t0; CREATE TABLE t.still LIKE t.t0; INSERT INTO t.t0 VALUES (1, 0, '');
    INSERT INTO t.still SELECT seq, seq, HEX(RANDOM_BYTES(500)) FROM t.seq_1_to_50000"
must node_stop 2 # which writes its pages
must node_start 2
must session_open slow 3
must session slow "SET wsrep_trx_fragment_size=1"
must session slow "BEGIN"
must session slow "INSERT INTO t.slow VALUES (1, 1, 'a secret from before the backup')"
round back_up 2
for i in 1 2 3; do archiver_start $i; done
must session slow "COMMIT"
session_close slow
round crash 1
expect "the archive reaches the last commit" reaches_the_end

store_kill
round true
expect "commits go on while the store is away, and status says so" \
    eventually eval "exits_with 1 connected 1 status && ctl_said 'The archive has stopped'"
must store_start
expect "then the archive catches up" reaches_the_end
expect "and status is content" eventually eval "exits_with 0 connected 1 status && ctl_said 'The archive is at most [0-9]+ s behind'"

round back_up 2 --incremental --json
expect "an incremental backup stores a small part" eval "exits_with 0 on 1 backup list --json &&
    ctl_json \"j['backups'][1]['base'] == j['backups'][0]['name'] and j['backups'][1]['stored'] < j['backups'][0]['stored'] / 2\""
first=$(jq -r '.backups[0].name' "$LS_WORK/ctl.out")
sleep 1
moment=$(date '+%F %T')
at_moment=${points[-1]}

# Whichever archiver writes, it is among the first two that are killed.
for i in 1 2; do
    round archiver_kill $i
    expect "with $i archivers killed, another continues" reaches_the_end
done
archiver_start 1
round outage
round back_up 2 --incremental
archiver_kill 3
round crash 3
last=${points[-1]}
expect "the archive has one timeline, up to the last commit" eval "reaches_the_end && ctl_json \"[len(b['reaches']) for b in j['backups']] == [1, 1, 1]\""
expect "a test restore equals the cluster" exits_with 0 connected 2 backup test
expect "the log is read from the bucket" exits_with 0 on 1 log --from $url --table t.slow --rows
expect "with the nodes' names" ctl_said "node3 +t.slow: 1 inserted"
expect "no byte of the store shows the data" eval "! grep -rqE 'a secret from before|XBSTCK01' $LS_WORK/store/data"

for point in "${points[RANDOM % 3]}" "${points[RANDOM % 4 + 4]}"; do
    expect "a restore to seqno $point has the state taken there" restored_equals "$point" --before $((point + 1))
done
expect "so has a restore to a time" restored_equals "$at_moment" --to "$moment"
expect "and one to the end, from the first backup" restored_equals "$last" --before $((last + 1)) --backup "$first"
node_kill 4

# All is lost but the bucket and the keys.
archiver_kill 1
for i in 1 2 3; do
    node_kill $i
    rm -rf "$(node_dir "$i")/data"
    node_configure $i
done
expect "a machine without options restores from the bucket" exits_with 0 env PATH="$(server_path)" \
    "$(ctl_program)" --no-defaults restore $url --yes \
    --s3-endpoint "$(s3_endpoint)" --s3-credentials-file "$LS_WORK/credentials" --archive-key-file "$LS_WORK/archive.key" \
    --to latest --datadir "$(node_dir 1)/data"
must node_start 1 --wsrep-new-cluster
for i in 2 3; do
    node_wipe $i
    must node_start $i
done
for i in 1 2 3; do expect "node$i of the new cluster has the last state" eval "state $i | diff $LS_WORK/state.$last -"; done

bucket_group $url >>"$(node_dir 1)/my.cnf"
must sql 1 "INSERT INTO t.t0 (id, n) VALUES (-1, 0)"
expect "the new cluster's log does not continue the archive" exits_with 1 on 1 archive --once
back_up 1 --take-over
expect "after a backup it begins a timeline" eval "exits_with 0 on 1 archive --once --json && ctl_json \"j['timeline'] == 2\""
expect "prune removes all of the old cluster" exits_with 0 on 1 backup prune --keep 1 --yes
expect_same "with its log and its objects" "0 1" \
    "$(s3_names site/one/log/1/ | wc -l) $(s3_names site/one/data/ | cut -d/ -f4 | sort -u | wc -l)"
expect "and the rest restores" exits_with 0 on 1 restore --to latest --datadir "$LS_WORK/last" --dry-run
