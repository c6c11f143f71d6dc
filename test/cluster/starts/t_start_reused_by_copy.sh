# shellcheck shell=bash
# A bootstrapped copy has the cluster's state UUID and a later epoch. It gets the address of a dead member, which the other
# nodes dial after an outage. They keep their data.
# shellcheck source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
test_begin
for i in 1 2 3 4; do must node_prepare "$i" && lists "$i" 1 2; done
must node_start 1 --wsrep-new-cluster
must keys_table 1 t.k
must write 1 production 5
must node_stop 1
for i in 2 3 4; do must put "$i" "$(data_of 1)"; done
must node_start 1
for i in 2 3; do node_launch "$i"; done
for i in 2 3; do must node_wait "$i"; done
must write 1 later 30 # so that the copy's entries contradict committed ones
must tables_equal "1 2 3" t.k
kill -STOP "$(node_pid 1)" "$(node_pid 2)" "$(node_pid 3)"
for i in 1 2 3; do node_kill "$i"; done

must lists 4 3
must sed -i "s/\([:=]\)$(node_group_port 4)/\1$(node_group_port 3)/g" "$(node_dir 4)/my.cnf"
must node_start 4 --wsrep-new-cluster
must sql 4 "DELETE FROM t.k"
# Restarts raise its term above that of the other nodes.
for _ in 1 2; do must node_stop 4 && must node_start 4; done

# One at a time, so that each meets the copy while it has no quorum.
for i in 1 2; do
    log_mark "$i"
    node_launch "$i"
    must wait_until 60 log_adds "$i" "Not joining node4"
    expect "node$i says what to do" log_adds "$i" "Not joining node4 .* If it runs on a copy"
    expect "node$i does not give up its data" eval "! log_adds $i 'has diverged'"
    node_kill "$i"
done

must node_stop 4
for i in 1 2; do node_launch "$i"; done
for i in 1 2; do must node_wait "$i"; done
expect "without the copy they need no SST" came_back_by_ist 1 2
expect_same "and have their rows" "35 35" "$(rows 1) $(rows 2)"
