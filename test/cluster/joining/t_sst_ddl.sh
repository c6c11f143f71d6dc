# DDL of every kind runs on the donor and on another node during a mariabackup SST, and during a plain backup.
# The copies have the same tables as the cluster, and the cluster does not wait for the donor's backup.
# shellcheck shell=bash source=test/cluster/lib.sh
SST=mariabackup
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 2
must keys_table 1 t.k
must sql 1 "CREATE TABLE t.a1 (id INT PRIMARY KEY); CREATE TABLE t.a2 LIKE t.a1;
    INSERT INTO t.a1 SELECT seq FROM t.seq_1_to_2000; INSERT INTO t.a2 SELECT * FROM t.a1"
NODES=3
must node_prepare 3

# ddl_start NODE [FIRST_NUMBER]: every statement leaves a trace that no later one removes.
ddl_start() {
    local n=$1 i=${2:-0}
    : >"$LS_WORK/ddl"
    while [ -e "$LS_WORK/ddl" ]; do
        i=$((i + 1))
        for statement in "ALTER TABLE t.a$n ADD c$i TINYINT" "CREATE DATABASE d${n}_$i" "DROP DATABASE IF EXISTS d${n}_$((i - 1))" \
            "CREATE TABLE t.s${n}_$i (PRIMARY KEY (id)) SELECT seq AS id FROM t.seq_1_to_3" "ALTER TABLE t.a$n FORCE, ALGORITHM=COPY"; do
            # The server itself refuses DDL while a plain backup has paused it, and CREATE TABLE ... SELECT loses against DDL.
            sql "$n" "$statement" 2>&1 | grep -E '^ERROR' | grep -vE '^ERROR (1047|1213) '
            sleep 0.05
        done
    done >>"$LS_WORK/ddl.errors" &
    ddl_loops+=($!)
}
ddl_stop() {
    rm "$LS_WORK/ddl"
    wait "${ddl_loops[@]}"
    ddl_loops=()
}
schema() {
    sql "$1" "SET wsrep_sync_wait=15; SHOW DATABASES LIKE 'd%';
        SELECT table_name, column_name FROM information_schema.columns WHERE table_schema = 't' ORDER BY 1, 2" | md5sum
}
has_cluster_tables() {
    # shellcheck disable=SC2046 # one argument a table
    [ "$(schema 2)" = "$(schema "$1")" ] && tables_equal "2 $1" t.a1 t.a2 t.k $(sql 2 "SHOW TABLES FROM t LIKE 's%'" | tail -n 20 | sed 's/^/t./')
}
is_donor() { [ "$(status 1 wsrep_local_state_comment)" = Donor/Desynced ] && log_adds 1 'Streaming GTID file'; }
table_exists() { [ -e "$(node_dir "$1")/data/t/$2.frm" ]; }
runs() { [ "$(sql 1 "SELECT COUNT(*) FROM information_schema.processlist WHERE info LIKE '$1%'")" = 1 ]; }
end_statement() { sql 1 "KILL $(sql 1 "SELECT id FROM information_schema.processlist WHERE info LIKE '$1%'")"; }

# The script waits for 10 s before its backup. A session takes the backup's lock meanwhile, and keeps it for as long as the test needs.
log_mark 1
node_launch 3 --wsrep-sst-donor=node1,
must wait_until 60 is_donor
sql 1 "BACKUP STAGE START; BACKUP STAGE BLOCK_COMMIT; SELECT SLEEP(300)" >/dev/null 2>&1 &
must wait_until 30 runs "SELECT SLEEP"
sql 1 "CREATE TABLE t.killed (id INT PRIMARY KEY)" >/dev/null 2>&1 &
sql 1 "CREATE TABLE t.own (id INT PRIMARY KEY)" &
own=$!
expect "the donor's own DDL waits" wait_until 10 runs "CREATE TABLE t.own"
expect "and holds up no commit, not even on the donor" sql 1 "INSERT INTO t.k VALUES ('beside DDL')"
expect "it can be killed" end_statement "CREATE TABLE t.killed"
must sql 2 "CREATE TABLE t.remote (id INT PRIMARY KEY)"
expect "the donor holds back DDL of another node" wait_until 10 log_adds 1 "Holding back the DDL statement"
expect "and has not executed it" eval "! table_exists 1 remote"
expect "the other node goes on, beyond the limit of flow control" \
    sql 2 "$(for i in $(seq 300); do echo "INSERT INTO t.remote VALUES ($i);"; done)"
must end_statement "SELECT SLEEP"
expect "the donor's DDL ends after the backup" wait "$own"

ddl_loops=()
ddl_start 1
ddl_start 2
load_start a 1 t.k
expect "the joiner is synced" node_wait 3 180
ddl_stop
load_stop a
expect_silent "no DDL has failed" cat "$LS_WORK/ddl.errors"
expect "the killed statement ran nowhere" eval "! table_exists 2 killed && table_exists 2 own"
expect "the donor has the cluster's tables" has_cluster_tables 1
expect "so has the joiner" has_cluster_tables 3
expect "and every acknowledged row" nothing_lost a 3 t.k

# A plain backup pauses the provider. The node that is seeded from it applies the rest.
must node_stop 3
ddl_start 2 500
backup=$LS_WORK/backup
must node_backup 1 "$backup" --galera-info
ddl_stop
IFS=': ' read -r uuid seqno _ < <(cat "$backup"/*_galera_info)
data=$(node_dir 3)/data
rm -rf "$data"
must mariabackup --no-defaults --datadir="$data" --move-back --target-dir="$backup" 2>>"$LS_WORK/backup.log"
printf 'version: 2.1\nuuid: %s\nseqno: %s\nsafe_to_bootstrap: 0\n' "$uuid" "$seqno" >"$data/grastate.dat"
server_owns "$data"
log_mark 3
must node_start 3
expect "a plain backup needs no SST" came_back_by_ist 3
expect "and has the cluster's tables" has_cluster_tables 3
