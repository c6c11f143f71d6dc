# A joiner's donor is not the writer, and above all no node that a comparison has found to differ.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
test_begin
must with_plugin
must cluster_start 3
must keys_table 1 t.k
must sql 1 "INSERT INTO t.k VALUES ('right')"
rebuild() { node_stop 3 && log_forget 3 && node_wipe 3 && node_start 3; }

for writer in 2 1; do
    must eventually ctl_exits 0 1 switchover node$writer
    term=$(status $writer lockstep_term)
    must rebuild
    expect "node$writer, the writer, is not the donor" log_says 3 "Selected .*\(node$((3 - writer))\)"
    expect_same "and has led throughout" "$term" "$(status $writer lockstep_term)"
done

must node_stop 3
must node_wipe 3
log_forget 3
node_launch 3 --wsrep-sst-method=mysqldump # which fails, for lack of an account
expect "a dump comes from Galera's choice, even from the writer" wait_until 60 log_says 3 "Selected .*\(node1\)"
node_kill 3
must node_wipe 3
for i in 1 2; do must wait_until 60 node_is_synced "$i"; done
must node_start 3
must eventually ctl_exits 0 1 switchover node1

must sql 2 "SET wsrep_on=OFF; UPDATE t.k SET k = 'wrong'"
must ctl_exits 1 1 verify t
must rebuild
expect "a node that differs is passed over, even for the writer" log_says 3 "Selected .*\(node1\)"
expect_same "so the joiner has the right row" right "$(sql 3 "SELECT k FROM t.k")"
must sql 2 "SET wsrep_on=OFF; UPDATE t.k SET k = 'right'"
