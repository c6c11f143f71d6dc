# shellcheck shell=bash
# lockstepctl alter under writes on three nodes, against a model: the command is killed at any point, stopped and
# replaced, its node and another one die, a node lags, a disk is too small.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/alter.sh"
test_begin
must with_plugin
must cluster_prepare 3
must disk_make 3 600
must cluster_launch
must model_start 20000

# Each kill comes a little later than the one before, until a run gets through.
survives_kills() {
    local ms=0 node=1 code=137 kills=-1
    while [ "$code" = 137 ]; do
        kills=$((kills + 1)) ms=$((ms + 40 + ms / 4)) node=$((node % 3 + 1)) code=0
        alter_launch "$node" t.m "$1" --method="$3"
        sleep "$((ms / 1000)).$(printf %03d $((ms % 1000)))"
        alter_signal KILL 2>/dev/null
        wait "${LS_PID[alter]}" 2>/dev/null || code=$?
    done
    unset "LS_PID[alter]"
    say "    $kills kills"
    [ "$code" = 0 ] || cat "$LS_WORK/alter.out" "$LS_WORK/alter.err"
    [ "$code" = 0 ] && defined 1 t.m "$2" && model_grows 1 2 3
}
expect "a new type, with kills" survives_kills "MODIFY n BIGINT NOT NULL" 'n. bigint' copy
expect "a new index and column, with kills" survives_kills "ADD UNIQUE IF NOT EXISTS by_s (s), ADD IF NOT EXISTS c INT DEFAULT 1" by_s copy
expect "an index that is built online, with kills" survives_kills "ADD INDEX IF NOT EXISTS by_n (n)" by_n online
expect "a fenced change, with kills" survives_kills "MODIFY s VARCHAR(30)" 's. varchar.30' fenced

change="MODIFY id BIGINT, DROP c"
must alter_slowly 1 t.m "$change"
node_kill 1
expect "a run fails when its node dies" alter_ends 3
expect "and says what to do" ctl_said "Run the same command again, on any node"
expect "the other nodes write on" model_grows 2 3
expect "one of them resumes" ctl_exits 0 2 alter t.m "$change" --json
expect "the same copy" ctl_json 'j["resumed"] and j["changed"]'
must node_start 1

alter_launch 1 t.m "CONVERT TO CHARACTER SET utf8mb4" --chunk-rows=100 --pause=20ms
must wait_until 60 is_copying 1
node_kill 2
must node_start 2
expect "a run outlives another node's crash" alter_ends 0

must alter_slowly 1 t.m "DROP INDEX by_s, FORCE"
must alter_signal STOP
expect "a run that hangs is replaced" ctl_exits 0 2 alter t.m "MODIFY n INT NOT NULL"
must alter_signal CONT
expect "and changes nothing when it wakes up" alter_ends 3
expect "as it says" ctl_said "another run has taken over"
expect "the second change stands" defined 3 t.m 'n. int.*by_s'

expect "no write is lost, and no row is back" model_holds
expect "all nodes are alike" tables_equal "1 2 3" t.m

# lags_behind: node 3 applies nothing, and flow control would allow that for long.
must sql 1 "CREATE TABLE t.gate (id INT AUTO_INCREMENT PRIMARY KEY)"
must sql 3 "SET GLOBAL wsrep_provider_options = 'gcs.fc_limit=100000'"
session_open gate 3
lags_behind() {
    alter_launch 1 t.m FORCE --chunk-rows=100 --pause=50ms
    wait_until 60 is_copying 3 && session gate "LOCK TABLES t.gate READ" && sql 1 "INSERT INTO t.gate VALUES (NULL)" &&
        wait_until 60 alter_says "waiting for node3, which lags behind" && [ "$(shadow_rows 1)" -lt 15000 ] &&
        session gate "UNLOCK TABLES" && alter_ends 0
}
expect "the copy waits for a node that lags" lags_behind

# The server and the file system free the space of the last copy's old table in the background.
stays_short() { disk_fill "${LS_DISK[3]}" 110000 && sleep 2 && [ "$(disk_room "${LS_DISK[3]}")" -lt 112000 ]; }
must wait_until 60 stays_short
expect "too little disk space on one node is refused" ctl_exits 4 1 alter t.m FORCE
expect "with the figures" ctl_said "the change needs [0-9.]+ MiB of disk space, and node3 has [0-9.]+ MiB"
must disk_clear "${LS_DISK[3]}"
must alter_slowly 1 t.m FORCE
must disk_fill "${LS_DISK[3]}" 110000
expect "the copy gives up before a disk is full" alter_ends 1
expect "nothing is left" nothing_left 3
