# shellcheck shell=bash
# A log_bin without a name is named after the pid file. Position recovery must use that same binary log, which decides about the
# transactions that a crash has left prepared.
. "$(dirname "$0")/lib.sh"
test_begin
NODE_CNF=$'log-bin\nlog-slave-updates\nsync-binlog=1'
must cluster_start 1
must keys_table 1 t.k
binary_logs() { find "$(node_dir 1)/data" -name '*-bin.index' -printf '%f\n'; }
before=$(binary_logs)

for round in a b; do
    for i in 1 2 3; do load_start "$round$i" 1 t.k; done
    for i in 1 2 3; do must load_grows "$round$i"; done
    node_kill 1
    for i in 1 2 3; do load_stop "$round$i"; done
    log_mark 1
    must rm "$(node_dir 1)/started" # so that it starts without a position
    must node_start 1
    expect "the position is recovered" log_adds 1 "The storage engine is at"
    expect_same "with the server's own binary log" "$before" "$(binary_logs)"
    expect_same "the pid file is the server's" "$(node_pid 1)" "$(cat "$(node_dir 1)/pid")"
    for i in 1 2 3; do expect "nothing acknowledged is lost" nothing_lost "$round$i" 1 t.k; done
done
