# The server rolls a transaction back if it cannot write it to its binary log, although the other nodes commit it. Such a node must
# not stay Synced, and its client must not hear that the commit has failed. Its database is sound, unless a later commit has got in.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/binlog.sh"
test_begin
need chattr
NODE_CNF=$BINLOG_CNF
must cluster_start 3
must keys_table 1 t.k

for n in 1 2; do # the origin, then an applier
    file=$(node_dir $n)/data/$(sql $n "SHOW MASTER STATUS" | cut -f 1)
    log_mark $n
    chattr +i "$file" || test_skip "the file system has no immutable files"
    answer=$(sql 1 "INSERT INTO t.k VALUES ('fails_on_$n')" 2>&1)
    expect "node$n ends" ends_within 30 $n
    must chattr -i "$file"
    [ $n = 2 ] || expect "the client is told no outcome" grep -qE "ERROR (2013|2026)" <<<"$answer"
    expect "it names the cause" log_adds $n "cannot write the commit with seqno [0-9]+ to its binary log"
    node_kill $n
    must sql 3 "INSERT INTO t.k VALUES ('after_$n')"
    must node_start $n
    expect "it needs no SST" came_back_by_ist $n
    expect_same "and has the row" 1 "$(sql $n "SELECT COUNT(*) FROM t.k WHERE k = 'fails_on_$n'")"
done
binlogs_are_right "in the end" 1 2 3

# A later commit of the same group commit can succeed. The mark then names a seqno that the database has passed.
must node_stop 2
sed -n 's/^uuid: *\(.*\)/\1:2/p' "$(node_dir 2)/data/grastate.dat" >"$(node_dir 2)/data/lockstep-unlogged.dat"
sed -i 's/^seqno:.*/seqno:   -1/' "$(node_dir 2)/data/grastate.dat"
log_mark 2
must node_start 2
expect "a database with a gap is noticed" log_adds 2 "lacks an earlier commit"
expect "and replaced" log_adds 2 "SST received:"
expect "the nodes are equal" tables_equal "1 2 3" t.k
