# A bucket whose only backup has a corrupt record takes a new backup, but not with a wrong key. Prune does not take that backup
# for an unfinished one.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
test_begin
must cluster_start 1
must sql 1 "CREATE DATABASE t; CREATE TABLE t.a (id INT PRIMARY KEY); INSERT INTO t.a VALUES (1)"
for key in right wrong; do echo "1;$(openssl rand -hex 32)" >"$LS_WORK/$key.key"; done
dir=$LS_WORK/objects
mkdir "$dir"
archive=("file://$dir" --archive-key-file "$LS_WORK/right.key")
objects() { find "$dir/backups" "$dir/data" -type f | sort; }

must exits_with 0 connected 1 backup "${archive[@]}"
must truncate -s -1 "$dir"/backups/*
before=$(objects)
expect "a wrong key is refused" answers 3 "another key" 1 backup "file://$dir" --archive-key-file "$LS_WORK/wrong.key"
expect "so is no key" answers 3 "archive-key-file" 1 backup "file://$dir"
expect "prune refuses" answers 3 "corrupt" 1 backup prune "${archive[@]}" --keep 1 --yes
expect_same "none of them changes anything" "$before" "$(objects)"

expect "a new backup is taken" exits_with 0 connected 1 backup "${archive[@]}" --incremental
expect "prune works again" exits_with 0 connected 1 backup prune "${archive[@]}" --yes
expect_same "and keeps the damaged backup" "$before" "$(objects | grep -xF "$before")"

must sql 1 "INSERT INTO t.a VALUES (2)"
must exits_with 0 on 1 archive "${archive[@]}" --once
new_machine 2
expect "the new backup is restored" exits_with 0 on 2 restore "${archive[@]}" --to latest --datadir "$(node_dir 2)/data" --yes
must node_start 2 --wsrep-new-cluster
expect_same "with the log after it" 2 "$(sql 2 "SELECT COUNT(*) FROM t.a")"
