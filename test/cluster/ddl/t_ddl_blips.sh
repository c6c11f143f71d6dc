# A pause, a cut cable or a frozen disk of 2 s, on the origin of GRANTs and replicated MyISAM writes, makes no node leave.
#   BLIPS   how many of each kind, in turn on each node (3)
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
other_engines keep
test_begin
NODE_CNF="wsrep_mode=REPLICATE_MYISAM"
must spaces_make 3
must cluster_start_on_disks 3 1500
must sql 1 "CREATE DATABASE d; CREATE TABLE d.m (i INT PRIMARY KEY) ENGINE=MyISAM; CREATE USER u"
log_mark 1 2 3

pause() { kill -STOP "$(node_pid "$1")" && sleep 2 && kill -CONT "$(node_pid "$1")"; }
cable() { space_cut "$1" && sleep 2 && space_mend "$1"; }
freeze() { disk_freeze "$1" && sleep 2 && disk_thaw "$1"; }
# writes NODE FIRST: back to back. A node that hears no quorum answers with error 1047 for the moment.
writes() {
    local i=$2
    until [ -e "$LS_WORK/enough" ]; do
        seq "$i" $((i + 19)) | sed 's/.*/GRANT SELECT ON d&.* TO u; INSERT INTO d.m VALUES (&);/' | client "$1" --force
        i=$((i + 20))
    done 2>>"$LS_WORK/errors"
}
all_synced() { cluster_wait_size 3 1 2 3 && node_wait 1 && node_wait 2 && node_wait 3; }

first=0
for fault in pause cable freeze; do
    for round in $(seq "${BLIPS:-3}"); do
        node=$((round % 3 + 1)) first=$((first + 100000))
        rm -f "$LS_WORK/enough"
        writes $node $first &
        writer=$!
        sleep 0.7
        must "$fault" $node
        touch "$LS_WORK/enough"
        wait $writer
        must all_synced
    done
    expect "$fault: the nodes are equal" tables_equal "1 2 3" d.m
done
grants() { sql "$1" "SET wsrep_sync_wait = 15; SELECT COUNT(*), SUM(CRC32(db)) FROM mysql.db WHERE user = 'u'"; }
expect_same "and have the same grants" "$(grants 1) $(grants 1)" "$(grants 2) $(grants 3)"
expect "none has needed an SST" came_back_by_ist 1 2 3
expect_silent "and no statement has failed but with error 1047" sed -n '/^ERROR 1047/d; /^ERROR/p' "$LS_WORK/errors"
