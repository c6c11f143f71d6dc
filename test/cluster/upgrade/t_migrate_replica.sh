# docs/operating/migrate-by-replication.md under load: a Lockstep cluster (nodes 3 and 4) is split off a Galera cluster (1 and 2),
# follows it through crashes of the replica node, takes the writes over and gives them back. The table has no key, so a
# transaction that is applied twice would show as a second row instead of stopping the replica.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/migrate.sh"
test_begin

# configure NODE CLUSTER-NAME NUMBER PEER...: the number is the cluster's server id and GTID domain.
configure() {
    local i=$1 peer peers=
    for peer in "${@:4}"; do peers=$peers${peers:+,}127.0.0.1:$(node_group_port "$peer"); done
    CLUSTER=$2 NODE_CNF="log-bin=bin
log-slave-updates
sync-binlog=1
relay-log=relay
wsrep-gtid-mode=ON
wsrep-restart-slave=ON
server-id=$3
wsrep-gtid-domain-id=$3
gtid-domain-id=$((10 + i))
wsrep-cluster-address=gcomm://$peers
read-only=$([ "$3" = 1 ] && echo OFF || echo ON)" node_configure "$i"
}
position() { sql "$1" "SET wsrep_sync_wait=1; BEGIN; SELECT @@gtid_binlog_pos; COMMIT"; }
# The loads run as root, which loses READ_ONLY ADMIN here. The operator needs it.
admin() { client "$1" --user=app -e "$2"; }
# follow REPLICA SOURCE POSITION
follow() {
    admin "$1" "SET GLOBAL gtid_slave_pos='$3'; CHANGE MASTER TO MASTER_HOST='127.0.0.1', MASTER_PORT=$(node_port "$2"),
        MASTER_USER='app', MASTER_PASSWORD='${MYSQL_PWD:-}', MASTER_USE_GTID=slave_pos; START SLAVE"
}
# has_caught_up REPLICA SOURCE
has_caught_up() {
    [ "$(sql "$1" "SELECT MASTER_GTID_WAIT('$(position "$2")', 120)")" = 0 ] && return 0
    client "$1" -e 'SHOW SLAVE STATUS\G' | grep -E 'Error:|Running:|Gtid'
    return 1
}
# cut_over "OLD NODES" "NEW NODES": the first of each replicates.
cut_over() {
    local old=${1%% *} new=${2%% *} i
    for i in $1; do must admin "$i" "SET GLOBAL read_only=ON"; done
    must has_caught_up "$new" "$old"
    must admin "$new" "STOP SLAVE; RESET SLAVE ALL"
    must follow "$old" "$new" "$(position "$new")"
    for i in $2; do must admin "$i" "SET GLOBAL read_only=OFF"; done
}
# crash_under_load REPLICA LOAD: most crashes catch a write-set that is in the log and not yet in InnoDB.
crash_under_load() {
    must load_grows "$2"
    must wait_until 60 is_applying "$1" "$(sql "$1" "SELECT @@gtid_slave_pos")"
    node_kill "$1"
    load_stop "$2"
    must node_start "$1"
}
is_applying() { [ "$(sql "$1" "SELECT @@gtid_slave_pos")" != "$2" ]; }
# all_have WHEN LOAD...
all_have() {
    local name i
    for i in 1 3; do
        for name in "${@:2}"; do expect "$1: node$i has every row of load $name" nothing_lost "$name" "$i" t.k; done
        expect_same "$1: node$i has no row twice" 0 "$(sql "$i" "SELECT COUNT(*) - COUNT(DISTINCT k) FROM t.k")"
    done
    expect "$1: both clusters have the same rows" tables_equal "1 2 3 4" t.k
}

for i in 1 2 3 4; do must node_prepare "$i"; done
for i in 1 2 3; do configure "$i" old 1 1 2 3 && use_galera "$i"; done
NODES=3
must cluster_launch
must sql 1 "CREATE DATABASE t; CREATE TABLE t.k (k VARCHAR(40)); REVOKE READ_ONLY ADMIN ON *.* FROM root@localhost"
load_start split 2 t.k
must load_grows split

must node_stop 3
must run_switch 3 lockstep
configure 3 new 2 3 4
configure 4 new 2 3 4
must rm "$(node_dir 3)/data/grastate.dat"
load_stop split
must node_start 3 --wsrep-new-cluster
expect_different "the new cluster has a UUID of its own" "$(status 1 wsrep_cluster_state_uuid)" "$(status 3 wsrep_cluster_state_uuid)"
must follow 3 1 "$(sql 3 "SELECT REGEXP_SUBSTR(@@gtid_binlog_pos, '(?<![0-9])1-1-[0-9]+')")"
must node_start 4

for round in 1 2 3; do
    load_start "crash$round" 2 t.k
    crash_under_load 3 "crash$round"
done
must has_caught_up 3 1
all_have "after the crashes" split crash1 crash2 crash3

load_start before 2 t.k
must load_grows before
cut_over "1 2" "3 4"
load_stop before
load_start after 4 t.k
must load_grows after
expect "the old cluster refuses writes" refused 1290 2 "INSERT INTO t.k VALUES ('late')"
cut_over "3 4" "1 2"
load_stop after
load_start back 2 t.k
must load_grows back
load_stop back
must admin 2 "SET GLOBAL read_only=ON"
must has_caught_up 3 1
all_have "after the way back" before after back
