# A table that is built ahead does not fit on a disk. The statement fails before any node has to disconnect, and succeeds once there is room.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ahead.sh
. "$(dirname "$0")/lib/ahead.sh"
NODE_OPTIONS="gcache.size=16M;"
ahead_begin
must spaces_make 3
must cluster_start_on_disks 3 1200
AHEAD_ROWS=20000
must rows_table m "$AHEAD_ROWS"
must keys_table 1 t.k
must tables_equal "1 2 3" t.k
# About 160 MiB.
widen="ALTER TABLE t.m $(printf "ADD wide%d CHAR(255) CHARACTER SET latin1 NOT NULL DEFAULT 'x', " $(seq 25)) FORCE"

# fails_on NODE CLAUSE REGEX
fails_on() {
    say "The disk of node $1, $2"
    log_mark 1 2 3
    must disk_fill "${LS_DISK[$1]}" $((150 << 10))
    sql 1 "$widen, $2" >"$LS_WORK/ahead.out" 2>&1
    expect "  the client is told where" grep -E "^ERROR 1317.*$3 is nearly full" "$LS_WORK/ahead.out"
    expect "  nothing is left" is_tidy 1 2 3
    expect "  no node has changed" lacks wide 1 2 3
    expect "  all take writes" takes_writes 1 2 3
    expect "  and none has disconnected" eval "! log_adds $1 'Disconnecting from the cluster'"
    must disk_clear "${LS_DISK[$1]}"
}
fails_on 3 ALGORITHM=COPY "disk of node node3"
fails_on 2 ALGORITHM=INPLACE "disk of node node2"
fails_on 1 ALGORITHM=COPY "this node's disk"

expect "with room the statement succeeds" sql 1 "$widen"
expect "  on every node" has wide 1 2 3
expect "  with equal rows" rows_alike "1 2 3"
