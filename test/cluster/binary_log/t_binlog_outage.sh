# What a crash of 0.6.0 has left opens as it is, also with files of the binary log missing. If that release has already marked all
# nodes as inconsistent, the manual's steps bring the cluster back.
# shellcheck shell=bash source=test/cluster/lib/upgrades.sh
. "$(dirname "$0")/lib/upgrades.sh"
# shellcheck source=test/cluster/lib/binlog.sh
. "$(dirname "$0")/lib/binlog.sh"
NODE_OPTIONS="cluster.managed=no" # no commit may sync InnoDB
test_begin
NODE_CNF="$BINLOG_CNF
sync-binlog=1
expire-logs-days=2
innodb-stats-auto-recalc=OFF"
must with_plugin
cluster_of_release 271ca7f7

# outage NAME: all nodes crash with 20 rows that InnoDB lacks, after three rotations.
outage() {
    local i
    for i in 1 2 3; do must sql "$i" "FLUSH LOCAL BINARY LOGS; FLUSH LOCAL BINARY LOGS; FLUSH LOCAL BINARY LOGS"; done
    sleep 2 # InnoDB's checkpoint for the rotation
    for i in 1 2 3; do must sql "$i" "SET GLOBAL innodb_flush_log_at_timeout = 2700"; done
    sleep 1
    must eval "seq -f \"INSERT INTO t.k VALUES ('$1%g');\" 20 | client 1"
    must tables_equal "1 2 3" t.k
    for i in 1 2 3; do kill -STOP "$(node_pid "$i")"; done
    for i in 1 2 3; do node_kill "$i"; done
    log_mark 1 2 3
}
rows() { sql "$1" "SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM t.k WHERE k LIKE '$2%'"; }
logged() { binlog_rows "$1" | grep -c "^$2"; }

outage a
find "$(node_dir 1)/data/" -name 'bin.[0-9]*' | sort | head -n -2 | xargs rm
days_pass 2
for i in 1 2 3; do node_launch "$i"; done
for i in 1 2 3; do
    must node_wait "$i" 120
    expect_same "node$i has the rows" 20 "$(rows "$i" a)"
    expect "  and reports nothing" replicas_are_sound "$i"
done
expect "no node has needed an SST" came_back_by_ist 1 2 3
expect_same "each row is logged once, in a file that may have expired" "20 0 20" "$(logged 1 a) $(logged 2 a) $(logged 3 a)"

for i in 1 2 3; do must node_wipe "$i"; done
release_launch
outage b
for i in 1 2 3; do days_pass "$i"; done
for i in 1 2 3; do node_launch "$i" "$old"; done
has_refused() { log_adds "$1" "cannot write the commit with seqno" >/dev/null; }
two_have_refused() { (($(for i in 1 2 3; do has_refused "$i" && echo; done | wc -l) >= 2)); }
must wait_until 90 two_have_refused
for i in 1 2 3; do must wait_until 60 log_adds "$i" "Shifting"; done
for i in 1 2 3; do node_kill "$i"; done
for i in 1 2 3; do # a node that came too late for the quorum fails in the same way when it is bootstrapped
    has_refused "$i" && continue
    sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' "$(node_dir "$i")/data/grastate.dat"
    node_launch "$i" "$old" --wsrep-new-cluster
    must wait_until 60 has_refused "$i"
    node_kill "$i"
done

on() { "$(ctl_program)" --defaults-file="$(node_dir "$1")/my.cnf" --socket="$(node_dir "$1")/sock" --user=app "${@:2}" </dev/null; }
source=$(for i in 1 2 3; do echo "$(on "$i" position | sed -n 's/^Position:.*://p') $i"; done | sort -n | tail -n 1 | cut -d ' ' -f 2)
mkfifo "$LS_WORK/start" # the start command asks this shell to launch the node, so that the test owns the process
exits_with 0 on "$source" recover --keep-commits --yes --start-command="echo go >$LS_WORK/start" &
recovering=$!
timeout 60 cat "$LS_WORK/start" >/dev/null && node_launch "$source" --wsrep-new-cluster
expect "recover --keep-commits succeeds" wait "$recovering"
must node_wait "$source"
must sql "$source" "INSERT INTO t.k VALUES ('c')"
expect_same "no row is logged again, and a new one is" "0 1" "$(logged "$source" b) $(logged "$source" c)"
expect_same "gtid_strict_mode is still on" 1 "$(sql "$source" "SELECT @@gtid_strict_mode")"
for i in 1 2 3; do
    [ "$i" = "$source" ] || must node_start "$i"
    expect_same "node$i has every row" 21 "$(rows "$i" "")"
done
expect "the cluster is healthy" eventually ctl_exits 0 1 status
