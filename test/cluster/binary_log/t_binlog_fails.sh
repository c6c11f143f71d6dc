# The server rolls a transaction back if it cannot write it to its binary log, although the other nodes commit it. Such a node must
# not stay Synced, and its client must not hear that the commit has failed.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/binlog.sh"
test_begin
need chattr
NODE_CNF=$BINLOG_CNF
must cluster_start 3
must keys_table 1 t.k

for n in 1 2; do # the origin, then an applier
    file=$(node_dir $n)/data/$(sql $n "SHOW MASTER STATUS" | cut -f 1)
    log_mark $n
    chattr +i "$file" || test_skip "the file system has no immutable files"
    answer=$(sql 1 "INSERT INTO t.k VALUES ('fails on $n')" 2>&1)
    expect "node$n ends" ends_within 30 $n
    must chattr -i "$file"
    [ $n = 2 ] || expect "the client is told no outcome" grep -qE "ERROR (2013|2026)" <<<"$answer"
    expect "it names the cause" log_adds $n "cannot write the commit with seqno [0-9]+ to its binary log"
    node_kill $n
    must sql 3 "INSERT INTO t.k VALUES ('after $n')"
    must node_start $n
    expect "it has received an SST" eval "! came_back_by_ist $n"
    expect_same "and has the row" 1 "$(sql $n "SELECT COUNT(*) FROM t.k WHERE k = 'fails on $n'")"
done
expect "the nodes are equal" tables_equal "1 2 3" t.k
