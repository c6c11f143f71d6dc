# shellcheck shell=bash
# After a crash of all nodes, one runs under Galera for a moment. Galera's view takes the seqno of a commit that only the
# write-set log has, so that log must not be applied to this database.
# shellcheck source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
profile_without log_key "both providers get the same options, and Galera refuses this one"
without_read_wait
test_begin
galera=--wsrep-provider=/usr/lib/galera/libgalera_smm.so
must cluster_start 2
must keys_table 1 t.k
must write 1 flushed 1
# The database as it was before 20 commits, beside the log of after them: what a crash leaves, without its timing.
must sql 1 "SET GLOBAL innodb_flush_log_at_trx_commit=3"
must write 1 synced 1
kill -STOP "$(node_pid 1)"
must cp -a "$(data_of 1)" "$LS_WORK/crashed"
kill -CONT "$(node_pid 1)"
must write 1 logged 20
kill -STOP "$(node_pid 1)" "$(node_pid 2)"
for i in 1 2; do node_kill "$i"; done
must cp -a "$(data_of 1)"/lockstep-* "$LS_WORK/crashed/"
must put 1 "$LS_WORK/crashed"
must touch "$(node_dir 1)/started"
must mark_safe 1
must node_start 1 "$galera" --wsrep-new-cluster
must node_stop 1
must cp -a "$(data_of 1)" "$LS_WORK/idle"

must node_start 1 "$galera" --wsrep-new-cluster
must write 1 galera 2
must node_stop 1
log_mark 1
node_launch 1
must wait_until 90 eval "node_is_dead 1 || waits 1"
expect "after writes under Galera the node does not start" node_is_dead 1
expect "and names both ways on" log_adds 1 "has run under another provider.*remove grastate.dat.*log.discard="

must put 1 "$LS_WORK/idle"
for i in 1 2; do node_launch "$i"; done
for i in 1 2; do must node_wait "$i"; done
expect "without writes it receives an SST" log_adds 1 "needs an SST: the database has run under another provider"
for i in 1 2; do expect_same "node$i has every acknowledged row" 22 "$(rows "$i")"; done
