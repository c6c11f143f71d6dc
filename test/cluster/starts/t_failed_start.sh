# shellcheck shell=bash
# A start that fails before it changed data leaves grastate.dat and the member id as they were, and the next start
# needs no SST: on all nodes or one, after a clean stop or a crash, joining or bootstrapping.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
NODE_OPTIONS="cluster.managed=no" # no commit may sync InnoDB
test_begin
must cluster_prepare 2
typo=--innodb-bufer-pool-size=64M
# An empty node stays one: it still looks for an existing cluster before it bootstraps.
node_launch 1 --wsrep-new-cluster "$typo"
expect "a typo in the first start: the server exits" ends_within 60 1
expect "and leaves no grastate.dat" [ ! -e "$(node_dir 1)/data/grastate.dat" ]
log_mark 1
must cluster_launch
expect "the node is still empty" log_adds 1 "This node is empty"
must keys_table 1 t.k
must sql 1 "INSERT INTO t.k VALUES ('first')"
state() { cat "$(node_dir "$1")/data/grastate.dat"; }
# launch_bare NODE ARG...: without --wsrep_start_position.
launch_bare() { rm -f "$(node_dir "$1")/started" && node_launch "$@"; }
# fails DESCRIPTION REGEX NODE ARG...
fails() {
    local what=$1 regex=$2 before
    shift 2
    before=$(state "$1")
    log_mark "$1"
    launch_bare "$@"
    expect "$what: the server exits" ends_within 60 "$1"
    expect "$what: the log says what happened" log_adds "$1" "$regex"
    expect_same "$what: grastate.dat is unchanged" "$before" "$(state "$1")"
    node_kill "$1"
}

id=$(status 2 wsrep_gcomm_uuid)
kill -TERM "$(node_pid 1)" "$(node_pid 2)"
for i in 1 2; do must ends_within 60 $i; done
before=$(state 1; state 2)
log_mark 1 2
for i in 1 2; do launch_bare $i "$typo"; done
# The last node to leave may start and fail alone. The other then waits for it, and is stopped.
one_exits() { node_is_dead 1 || node_is_dead 2; }
expect "a typo on all nodes: the start fails" wait_until 60 one_exits
for i in 1 2; do must node_stop $i; done
expect_same "a typo on all nodes: grastate.dat is unchanged" "$before" "$(state 1; state 2)"
for i in 1 2; do launch_bare $i; done
for i in 1 2; do must node_wait $i; done
expect "a typo on all nodes: no SST follows" came_back_by_ist 1 2

must node_stop 2
must sql 1 "INSERT INTO t.k VALUES ('missed')"
failed="start has failed.*data and position unchanged"
fails "the client port is in use" "$failed" 2 --port="$(node_port 1)"
before=$(state 2)
node_launch 2 --innodb-page-size=4k
expect "InnoDB cannot start, with --wsrep_start_position: the server exits" ends_within 60 2
expect_same "and grastate.dat is unchanged" "$before" "$(state 2)"
fails "with wsrep_gtid_mode" "start has failed.*position are unchanged" 2 --wsrep-gtid-mode=ON "$typo"
log_mark 2
must node_start 2
expect "no SST follows" came_back_by_ist 2
expect_same "it is the same member" "$id" "$(status 2 wsrep_gcomm_uuid)"

# This start fails late, while the IST is being applied.
must node_stop 2
must sql 1 "CREATE TABLE t.n (v INT PRIMARY KEY) ENGINE=InnoDB"
for i in $(seq 300); do echo "INSERT INTO t.n SELECT seq + 100 * $i FROM t.seq_1_to_100;"; done | client 1 t
log_mark 2
launch_bare 2 --init-file=/nonexistent
expect "a missing init_file: the server exits" ends_within 60 2
launch_bare 2
must node_wait 2
expect "a missing init_file: no SST follows" came_back_by_ist 2
expect "a missing init_file: the same rows" tables_equal "1 2" t.n

must node_stop 2
must sql 1 "INSERT INTO t.k VALUES ('only in the log')"
uuid=$(status 1 wsrep_cluster_state_uuid)
node_kill 1
fails "a bootstrap after a crash" "position recovery failed with.*position are unchanged" 1 --wsrep-new-cluster \
    --innodb-page-size=4k
fails "a typo in a bootstrap after a crash" "$failed" 1 --wsrep-new-cluster "$typo"
must node_start 1 --wsrep-new-cluster
expect_same "the cluster goes on" "$uuid" "$(status 1 wsrep_cluster_state_uuid)"

must rm "$(node_dir 2)/data/grastate.dat"
log_mark 2
launch_bare 2 "$typo"
expect "a typo after an SST: the server exits" ends_within 60 2
expect "a typo after an SST: it is kept" log_adds 2 "The SST was complete, and is kept"
must sql 1 "INSERT INTO t.k VALUES ('after the SST')"
log_mark 2
launch_bare 2
must node_wait 2
expect "a typo after an SST: no second one follows" came_back_by_ist 2
expect_same "all rows are there" 4 "$(sql 2 "SELECT COUNT(*) FROM t.k")"
expect "no node was called inconsistent" eval "! any_log_says 'Inconsistent by consensus'"

# Damage is no mistake in the configuration: the node asks for an SST, unattended.
node_kill 2
head -c 24576 /dev/zero >"$(node_dir 2)/data/tc.log"
server_owns "$(node_dir 2)/data/tc.log"
log_mark 2
launch_bare 2
expect "damaged files after a crash: an SST follows" wait_until 60 log_adds 2 "SST received"
