# After a power cut, nodes that are ahead of their write-set logs wait. Each advice in their error logs brings the cluster back
# with every acknowledged commit.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/early.sh
. "$(dirname "$0")/lib/early.sh"
profile_without binlog "nothing is visible early with it"
NODE_CNF="innodb-flush-log-at-trx-commit=1"
NODE_OPTIONS="evs.suspect_timeout=PT30S;evs.inactive_timeout=PT60S"
test_begin
must early_prepare
must cluster_start_on_disks 3 700
must keys_table 1 t.k

on() { "$(ctl_program)" --defaults-file="$(node_dir "$1")/my.cnf" --socket="$(node_dir "$1")/sock" --user=app "${@:2}" </dev/null; }
log_seqno() { on "$1" position --json | python3 -c 'import json, sys; print(json.load(sys.stdin)["seqno"])'; }
is_flushed() { [ "$(status "$1" Innodb_lsn_flushed)" -ge "$2" ]; }
has_weight() { [ "$(status 1 wsrep_cluster_weight)" = "$1" ]; }
flush() { wait_until 10 is_flushed "$1" "$(status "$1" Innodb_lsn_current)"; }

# run_ahead NODE...: these databases have an acknowledged row that their logs have not synced, and node1 has an early commit.
run_ahead() {
    local i
    acknowledged=acknowledged$tries
    must wait_until 60 commits_early
    hold "$@"
    must sql 1 "INSERT INTO t.k VALUES ('$acknowledged')"
    for i; do must wait_until 30 has_row "$i" "$acknowledged" && must flush "$i"; done
    try_early is_visible 1 2 3 && flush 1
}

# try_outage NODE...: only node1 and these nodes return. Fails, with all nodes back, if the kernel had written one of their logs
# to disk without a sync.
try_outage() {
    local i
    must sql 1 "SET GLOBAL wsrep_provider_options='pc.weight=$weight'" # an earlier attempt has restarted it
    must wait_until 30 has_weight $((weight + 2))
    must wait_until 90 run_ahead "$@"
    must power_cut 1 2 3
    must got_no_ok
    let_go
    log_mark 1 2 3
    for i in 1 "$@"; do node_launch "$i"; done
    for i in 1 "$@"; do
        must wait_until 60 log_adds "$i" "Shifting CLOSED -> OPEN"
        ! log_adds "$i" "was on disk only up to" || continue
        [ "$1" = 2 ] || node_launch 2
        is_back
        return 1
    done
}
outage() { try_outage "$@" || try_outage "$@" || must try_outage "$@"; }

stop_highest() {
    local i
    highest=$(for i; do echo "$(log_seqno "$i") $i"; done | sort -n | awk 'END {print $2}')
    node_kill "$highest"
}
recover_exits() { exits_with "$1" on "$highest" recover --yes --start-command= "${@:2}"; }

is_back() {
    local i
    for i in 1 2 3; do must node_wait "$i" 120; done
    expect "all nodes have the same rows" tables_equal "1 2 3" t.k
    expect "and the acknowledged one" has_row 1 "$acknowledged"
}

weight=1
outage 3
expect "two of three nodes ask for the third" wait_until 60 log_adds 1 "Start the missing nodes"
node_launch 2
is_back

outage 3
expect "or for recover, if it is lost" wait_until 60 log_adds 3 "permanently down: stop the waiting node with the highest seqno"
stop_highest 1 3
expect "recover accepts that node" recover_exits 0
must node_start "$highest" --wsrep-new-cluster
must node_wait 3 120
must find "$(node_dir 2)/data/" -maxdepth 1 \( -name 'lockstep*' -o -name grastate.dat \) -delete
must rm "$(node_dir 2)/started"
node_launch 2
is_back

# A node that is a quorum by itself needs no other log.
weight=3
outage 2 3
for i in 1 2 3; do
    expect "with no node missing, node$i advises recover" wait_until 30 log_adds "$i" "ahead of its write-set log.*lockstepctl recover"
done
stop_highest 1 2 3
expect "which sees a quorum" recover_exits 4
expect "and names the way on" ctl_said "If they still do not recover, add --force"
must recover_exits 0 --force
must node_start "$highest" --wsrep-new-cluster
is_back
