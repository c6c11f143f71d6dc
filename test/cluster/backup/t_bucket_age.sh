# The listings of a restore, of backup list and of an archiver's start do not grow with the archive: at 14 days and at 140, with a
# piece every 2 s. The pieces after the node's own are only names. An archiver indexes the first 14 days, as after an upgrade.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
. "$(dirname "$0")/backup/strict_store.sh"
test_begin
DAY=43200
# With `auto` the log gets an entry a minute after the last read, which the invented pieces would make a fork.
node_options read.mode=quorum
must cluster_start 1
must strict_store_start
key_file first
must sql 1 "CREATE DATABASE t; CREATE TABLE t.a (id INT PRIMARY KEY)"
for n in 1 2 3 4 5 6 7; do
    must exits_with 0 connected 1 backup --incremental
    must sql 1 "INSERT INTO t.a VALUES ($n)"
    goal=$(status 1 wsrep_last_committed)
    must sql 1 "INSERT INTO t.a VALUES (-$n)"
    must eventually exits_with 0 on 1 archive --once
    sleep 1 # a backup is named by its second
done
must eventually eval "exits_with 0 on 1 archive --once && is_archived 1 $((goal + 1))"
end=$(jq '.backups[-1].reaches[-1].seqno' "$LS_WORK/ctl.out")

# is_cheap COMMAND...
is_cheap() {
    local count
    steer count/listings >/dev/null && "$@" && count=$(steer count/listings) && say "  $count listings" && [ "$count" -lt 20 ]
}
starts() { exits_with 1 on 1 archive --once && ctl_said "behind the archive"; }
check_costs() {
    expect "at $1 days, backup list is cheap and reaches the end" is_cheap is_archived 1 $((end + $1 * DAY))
    expect "so is a restore" is_cheap exits_with 0 on 1 restore --before $((goal + 1)) --datadir "$LS_WORK/restored$1" --yes
    expect "and the start of an archiver" is_cheap starts
}
is_indexed() { sleep 2 && [ "$(steer unindexed)" -lt 2000 ]; }

must steer age/4500
archiver_start 1
must wait_until 100 is_indexed
archiver_kill 1
echo backup-test-every=0 >>"$(node_dir 1)/my.cnf"
must steer lose/3000
expect "the timer finds a piece that is lost behind the index" answers 0 "missing or damaged part" 1 backup run
must steer lose

must steer age/$((14 * DAY))
archiver_start 1
must wait_until 400 is_indexed
archiver_kill 1
check_costs 14
must steer age/$((140 * DAY))/indexed
check_costs 140
