# shellcheck shell=bash
# Large write-sets: transactions of a given size, their temporary files, and a fault at each stage of their way.

LARGE_TEXT=readable-row-text # in every row
ROWS_PER_MIB=210

large_table() { sql "$1" "CREATE DATABASE t; CREATE TABLE t.w (round INT, id INT, v TEXT, PRIMARY KEY (round, id))"; }
# large_insert NODE ROUND MIB
large_insert() {
    sql "$1" "INSERT INTO t.w SELECT $2, seq, CONCAT('$LARGE_TEXT', REPEAT(MD5(seq), 155)) FROM t.seq_1_to_$(($3 * ROWS_PER_MIB))"
}
large_rows() { sql "$1" "SET wsrep_sync_wait=15; SELECT COUNT(*) FROM t.w WHERE round = $2"; }
has_large_rows() { [ "$(large_rows "$1" "$2" 2>/dev/null)" = $(($3 * ROWS_PER_MIB)) ]; }

# with_log_key: the logs of all nodes are encrypted. Before they are prepared.
with_log_key() {
    echo "1;$(openssl rand -hex 32)" >"$LS_WORK/keys" && chmod 600 "$LS_WORK/keys" && server_owns "$LS_WORK/keys" &&
        node_options "log.key_file=$LS_WORK/keys"
}

# spill_files NODE: its open files without a name in the data directory.
spill_files() { find "/proc/$(node_pid "$1")/fd" -lname "$(realpath "$(node_dir "$1")/data")/#* (deleted)" 2>/dev/null; }
has_spill() { [ -n "$(spill_files "$1")" ]; }
spill_is_readable() { spill_files "$1" | xargs -r grep -ls "$LARGE_TEXT" | grep -q .; }
spills_are_gone() { ! has_spill 1 && ! has_spill 2 && ! has_spill 3; }
# Large files beside those of the database and the log.
stray_files() {
    find "$(node_dir "$1")/data/" -maxdepth 1 -type f \( -name '.lockstep-*' -o -size +4M \) \
        ! -name 'lockstep-*.sst' ! -name 'lockstep-*.log' ! -name 'ib*' ! -name 'undo*' ! -name '*bin*'
}

is_stopped() { [ "$(ps -o state= -p "$(node_pid "$1")")" = T ]; }
all_vote() { [ "$(status 3 lockstep_members | grep -o 'weight 1\(;\|$\)' | wc -l)" = 3 ]; }

has_recovered() { grep -q 'Recovered position.*:[0-9]' "$(node_dir "$1")/recover.log" || ! tail -n 20 "$(node_dir "$1")/recover.log"; }

STAGE_MIB=16
# The node that stops, and the line for stop_after_bytes.c. Node 1 is the origin.
declare -A STAGES=(
    [building]="1 allocate (deleted) $((14 << 20))"
    [copying]="1 allocate (deleted) $((24 << 20))"
    [sending]="1 send socket $((8 << 20))"
    [receiving]="2 receive socket $((12 << 20))"
    [logging]="2 write lockstep- $((8 << 20))"
    [applying]="2 write ib_logfile $((4 << 20))"
    [ist]="3 receive socket $((12 << 20))"
)

# fault_at FAULT STAGE ROUND ENCRYPTED: FAULT is `crash`, of that node, or `power`, of all nodes.
fault_at() {
    local fault=$1 stage=$2 round=$3 node=${STAGES[$2]%% *} client acknowledged=yes down i
    must wait_until 60 all_vote
    [ "$stage" != ist ] || node_kill 3
    echo "${STAGES[$stage]#* }" >"$(node_dir "$node")/data/stop_after"
    large_insert 1 "$round" $STAGE_MIB 2>/dev/null &
    client=$!
    case $stage in applying | ist) must wait_until 60 eval "! pid_alive $client" ;; esac
    [ "$stage" != ist ] || node_launch 3
    must wait_until 60 is_stopped "$node"
    if [ "$4" = yes ]; then
        expect "$stage: the write-set is in a file" has_spill "$node"
        expect "  which shows no row" eval "! spill_is_readable $node"
    elif [ "$stage" != applying ]; then # then it is read from the log
        expect "$stage: the write-set is in a file, in clear" spill_is_readable "$node"
    fi

    if [ "$fault" = power ]; then down="1 2 3" && must power_cut 1 2 3; else down=$node && node_kill "$node"; fi
    wait "$client" || acknowledged=no
    rm -f "$LS_WORK"/n?/data/stop_after # a power cut can undo its removal
    for i in $down; do expect_silent "  node$i leaves no file behind" stray_files "$i"; done
    log_mark 1 2 3
    for i in $down; do node_launch "$i" && must has_recovered "$i"; done
    for i in 1 2 3; do must node_wait "$i" 60; done
    expect "  no node needs an SST" came_back_by_ist 1 2 3
    [ "$fault" = power ] || [ "$node" = 1 ] || expect_same "  the client's commit succeeds" yes $acknowledged
    if [ $acknowledged = yes ] || [ "$(large_rows 1 "$round")" != 0 ]; then
        expect "  the transaction is whole" has_large_rows 1 "$round" $STAGE_MIB
    fi
    expect "  all nodes have the same rows" tables_equal "1 2 3" t.w
    must sql 1 "TRUNCATE t.w"
}

# without_page_flushing: InnoDB writes no pages in the background during a stage. Its checkpoint can pass pages that it
# has not synced, and a power cut then corrupts the table (docs/reference/server-faults.md). The small log buffer makes
# an applier write to the redo log long before its commit.
without_page_flushing() {
    NODE_CNF="innodb-log-file-size=96M
innodb-adaptive-flushing-lwm=70
innodb-buffer-pool-size=128M
innodb-log-buffer-size=2M
$NODE_CNF"
}

# faults_at_each_stage FAULT ENCRYPTED
faults_at_each_stage() {
    local stage round=0
    must gcc -shared -fPIC -o "$LS_WORK/stop_after_bytes.so" shims/stop_after_bytes.c
    [ "$2" = no ] || must with_log_key
    must with_plugin
    [ "$1" != power ] || without_page_flushing
    # shellcheck disable=SC2034 # for node_launch
    NODE_PRELOAD=$LS_WORK/stop_after_bytes.so
    if [ "$1" = power ]; then must cluster_start_on_disks 3 1200; else must cluster_start 3; fi
    must large_table 1
    for stage in building copying sending receiving logging applying ist; do
        fault_at "$1" $stage $((++round)) "$2"
    done
    expect "the next large transaction commits" large_insert 2 0 $STAGE_MIB
    expect "  on all nodes" tables_equal "1 2 3" t.w
    expect "  and its files end with it" wait_until 30 spills_are_gone
}
