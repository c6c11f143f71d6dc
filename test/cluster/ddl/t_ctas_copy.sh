# The server stores no position with its own CREATE TABLE ... SELECT, so a backup can have the table and the seqno before it.
# shellcheck shell=bash source=test/cluster/lib.sh
SST=mariabackup
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 1
must sql 1 "CREATE DATABASE t"
NODES=2
must node_prepare 2
copy_table() { must sql 1 "CREATE TABLE t.$1 (PRIMARY KEY (id)) SELECT seq AS id FROM t.seq_1_to_3"; }

# The script waits for 10 s before its backup.
log_mark 1
node_launch 2
must wait_until 60 log_adds 1 'Streaming GTID file'
copy_table during_sst
expect "the joiner is synced" node_wait 2 120
expect "and has the table" tables_equal "1 2" t.during_sst
expect "without a vote" eval "! log_says 2 'initiates vote on'"

must node_stop 2
must cluster_wait_size 1 1
copy_table before_backup
must sql 1 "CREATE TABLE IF NOT EXISTS t.unless_there SELECT 1 AS id"
backup=$LS_WORK/backup data=$(node_dir 2)/data
seed() {
    local uuid seqno
    node_backup 1 "$backup" --galera-info || return 1
    IFS=': ' read -r uuid seqno _ < <(cat "$backup"/*_galera_info)
    rm -rf "$data"
    mariabackup --no-defaults --datadir="$data" --move-back --target-dir="$backup" &&
        printf 'version: 2.1\nuuid: %s\nseqno: %s\nsafe_to_bootstrap: 0\n' "$uuid" "$seqno" >"$data/grastate.dat" &&
        server_owns "$data"
} >"$LS_WORK/seed.log" 2>&1
seed || must eval "tail -n 20 '$LS_WORK/seed.log'; false"
log_mark 2
expect "a node that is seeded from a plain backup is synced" node_start 2
expect "without an SST" came_back_by_ist 2
expect "and has the table" tables_equal "1 2" t.before_backup
expect "and no row twice after IF NOT EXISTS" tables_equal "1 2" t.unless_there
