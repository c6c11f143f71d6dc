# A file:// archive: incremental backups across DDL, an entry larger than an object, damage that is named and passed over,
# and pruning by age that keeps what the remaining backups stand on.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
other_engines keep
test_begin
NODE_OPTIONS="gcache.size=128M"
must cluster_start 1
dir=$LS_WORK/archive
echo "1;$(openssl rand -hex 32)" >"$LS_WORK/archive.key"
printf '[lockstepctl]\narchive-dir=file://%s\narchive-key-file=%s\n' "$dir" "$LS_WORK/archive.key" >>"$(node_dir 1)/my.cnf"
state() {
    local table
    for table in $(sql "$1" "SHOW TABLES FROM t"); do sql "$1" "CHECKSUM TABLE t.$table EXTENDED"; done
}
# back_up ARG...: with all pages written. Its name is added to `names`.
names=()
back_up() {
    node_stop 1 && node_start 1 --wsrep-new-cluster && exits_with 0 connected 1 backup --json "$@" &&
        names+=("$(jq -r .name "$LS_WORK/ctl.out")")
}
archives() { exits_with 0 on 1 archive --once; }
# restores CODE ARG...: as a machine without the node's log. With 0, the state must be the node's.
restores() {
    new_machine 2 && exits_with "$1" on 2 restore "file://$dir" --archive-key-file "$LS_WORK/archive.key" --to latest --yes \
        --datadir "$(node_dir 2)/data" "${@:2}" || return 1
    [ "$1" != 0 ] || { node_start 2 --wsrep-new-cluster && diff <(state 1) <(state 2); }
}
flip() { printf XXXX | dd of="$1" bs=1 seek=$(($(stat -c %s "$1") / 2)) conv=notrunc status=none; }

must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE still (id INT PRIMARY KEY, v BLOB);
    INSERT INTO still SELECT seq, RANDOM_BYTES(1000) FROM seq_1_to_20000;
    CREATE TABLE shrinks LIKE still; CREATE TABLE goes LIKE still; CREATE TABLE a LIKE still; CREATE TABLE b LIKE still;
    INSERT INTO shrinks SELECT * FROM still LIMIT 2000; INSERT INTO a VALUES (1, 'a'); INSERT INTO b VALUES (1, 'b');
    CREATE TABLE aria (id INT PRIMARY KEY) ENGINE=Aria; INSERT INTO aria VALUES (1);
    CREATE TABLE packed (id INT PRIMARY KEY, v TEXT) PAGE_COMPRESSED=1; INSERT INTO packed SELECT seq, REPEAT('x', 2000) FROM seq_1_to_5000"
must back_up
expect "a backup alone restores" restores 0
must sql 1 "USE t; UPDATE still SET v = 'changed' WHERE id = 7; TRUNCATE shrinks; DROP TABLE goes; RENAME TABLE a TO c, b TO a;
    UPDATE packed SET v = 'y' WHERE id < 900"
must back_up --incremental
expect "an incremental backup lacks the unchanged blocks" ctl_json "j['base'] == '${names[0]}' and j['stored'] < 3e6"
must sql 1 "USE t; INSERT INTO shrinks SELECT seq, 'again' FROM seq_1_to_30000; CREATE TABLE goes (id INT PRIMARY KEY)"
must back_up --incremental
must archives
must sql 1 "INSERT INTO t.still SELECT seq, RANDOM_BYTES(1000) FROM t.seq_30001_to_50000; INSERT INTO t.goes VALUES (1)"
must archives
must sql 1 "INSERT INTO t.goes VALUES (2)"
must archives
expect "three layers and an entry of 20 MB restore" restores 0 --json
expect "from the newest backup" ctl_json "j['backup'] == '${names[2]}'"
expect "without the dropped and renamed files" test ! -e "$(node_dir 2)/data/t/b.ibd"
expect "a page-compressed table keeps its holes" \
    test "$(du -k "$(node_dir 2)/data/t/packed.ibd" | cut -f 1)" -lt $(($(stat -c %s "$(node_dir 2)/data/t/packed.ibd") / 2048))

object=$(echo "$dir/data/${names[1]}"-*/stream.00000000)
flip "$object"
expect "a damaged layer is found by a dry run" restores 4 --dry-run --backup "${names[2]}"
expect "which names the object" ctl_said "${object#"$dir"/}: it is corrupt"
expect "a restore passes over the backups that stand on it" restores 0 --json
expect "to the full one" ctl_json "j['backup'] == '${names[0]}'"
expect "a test fails" exits_with 1 connected 1 backup test
rm "$object"
expect "the list shows a missing object" exits_with 1 on 1 backup list
must back_up --incremental
expect "no backup is stacked on it" ctl_json "j['base'] is None"

for n in 3 4 5; do
    must sql 1 "INSERT INTO t.goes VALUES ($n)"
    must archives
done
mapfile -t pieces < <(find "$dir/log/1" -type f | sort)
cp -p "${pieces[-2]}" "$LS_WORK/piece"
flip "${pieces[-2]}"
expect "a damaged piece of the log is refused" restores 4
expect "by name" ctl_said "${pieces[-2]##*/}"
rm "${pieces[-2]}"
expect "so is a missing one" eval "restores 4 && ctl_said 'lacks what follows seqno'"
mv "$LS_WORK/piece" "${pieces[-2]}"
mv "${pieces[-1]}" "$LS_WORK/piece"
expect "and a missing end" eval "restores 4 && ctl_said 'but was archived up to'"
must archives
expect "which the archiver writes again" restores 0

sleep 2
must back_up --incremental
must archives
mkdir "$dir/data/20200101T000000Z-0123456789abcdef" && echo x >"$dir/data/20200101T000000Z-0123456789abcdef/stream.00000000"
expect "a period that reaches back keeps every backup" eval "exits_with 0 on 1 backup prune --keep-for 1h --yes --json &&
    ctl_json \"j['backups'] == ['20200101T000000Z']\""
sleep 2
expect "a shorter one keeps the last, and the full one below it" eval "exits_with 0 on 1 backup prune --keep-for 1s --yes --json &&
    ctl_json \"j['backups'] == ['${names[0]}', '${names[1]}', '${names[2]}'] and j['log_bytes'] > 0\""
expect_same "nothing else is stored" "2 2 0" "$(find "$dir/backups" -type f | wc -l) $(find "$dir/data" -mindepth 1 -type d | wc -l) $(find "$dir/log" -name '*payload*' | wc -l)"
expect "the older of them restores to the end" restores 0 --backup "${names[3]}"

must sql 1 "INSERT INTO t.goes VALUES (6)"
node_kill 2
rm -rf "$(node_dir 2)/data"
expect "on the node, the latest point includes what the archive lacks" exits_with 0 on 1 restore --to latest --yes --datadir "$(node_dir 2)/data"
must node_start 2 --wsrep-new-cluster
expect_same "from its log" "$(state 1)" "$(state 2)"
echo "not a key" >"$LS_WORK/no.key"
expect "a log that it cannot read is a problem" exits_with 1 on 1 restore --to latest --dry-run --datadir "$LS_WORK/never" --key-file "$LS_WORK/no.key"
expect "which it names" ctl_said "The restore lacks whatever the log in"
