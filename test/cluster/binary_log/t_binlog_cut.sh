# A node reports that a power cut has taken the end of its binary log. It reports nothing after a mere crash, after a power cut of an
# idle node, or with sync_binlog=1.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/binlog.sh"
test_begin
NODE_CNF="$BINLOG_CNF
sync-binlog=0
innodb-flush-log-at-trx-commit=1"
must with_plugin
must cluster_start_on_disks 1 700
must keys_table 1 t.k
must sql 1 "CREATE TABLE t.doc (FTS_DOC_ID SERIAL, w TEXT)"

# write NAME: its last commit syncs InnoDB.
write() { { seq -f "INSERT INTO t.k VALUES ('$1%g');" 20 && echo "INSERT INTO t.doc (w) VALUES ('$1');"; } | client 1; }
is_whole() {
    must node_start 1
    expect "$1: each row is logged" binlog_is_whole 1
    expect "$1: no report" replicas_are_sound 1
}
must write crash
node_kill 1
is_whole "a crash"

must write idle
must sql 1 "CREATE TABLE t.last (id SERIAL)"
is_recorded() { grep -qs ":$(status 1 wsrep_last_committed)$" "$(node_dir 1)/data/lockstep-binlog-unsynced.dat"; }
expect "an idle node syncs its binary log" wait_until 15 is_recorded
sleep 1 # the file is renamed before its directory is synced
must power_cut 1
is_whole "an idle node"

must sql 1 "SET GLOBAL sync_binlog = 1"
must write synced
must power_cut 1
is_whole "sync_binlog=1"

# The file system writes back when it likes, so a cut may take nothing.
cut_takes_rows() {
    load_start "$1" 1 t.k
    load_grows "$1" && write "$1" && power_cut 1 || return 1
    load_stop "$1"
    node_start 1 && ! binlog_is_whole 1
}
must eval "cut_takes_rows a || cut_takes_rows b || cut_takes_rows c || cut_takes_rows d"
expect "the node warns" log_says 1 "A power cut may have taken the end of the binary log"
expect "and reports it" grep -q "power cut" <(status 1 lockstep_check_replicas)
