# ack.level=applied: what was committed on one server is read on every other at once, without
# wsrep_sync_wait. One that cannot apply holds commits up for a moment only.
. "$(dirname "$0")/lib.sh"
without_read_wait
test_begin
must cluster_start 3
must keys_table 1 t.k

# stale N: how many of N rows written on server 1 are not there yet on 2 or 3 when the commit returns.
stale() {
    local i seen missing=0
    : >"$LS_WORK/answers" # the client empties it only later, and it has the answers of the last call
    exec 8> >(client 1 --batch --skip-column-names --unbuffered >"$LS_WORK/answers" 2>&1)
    for i in $(seq "$1"); do
        echo "INSERT INTO t.k VALUES ('$2-$i'); SELECT 'done $i';" >&8
        wait_until 10 grep -q "^done $i\$" "$LS_WORK/answers" || { missing=never; break; }
        for n in 2 3; do
            seen=$(sql $n "SELECT COUNT(*) FROM t.k WHERE k='$2-$i'")
            [ "$seen" = 1 ] || missing=$((missing + 1))
        done
    done
    exec 8>&-
    echo "$missing"
}

must sql 1 "SET GLOBAL wsrep_provider_options='ack.level=applied'"
expect_same "read everywhere at once" 0 "$(stale 40 a)"
session_open killer 1
session_open reader 2
session_open locker 3
has_row() { [ "$(session "$1" "SELECT COUNT(*) FROM t.k WHERE k='$2'")" = 1 ]; }
gave_up() { log_adds 1 "node3 has applied nothing"; }
caught_up() { log_adds 1 "node3 has caught up: commits wait for it again"; }

# while_awaited STEP: runs the step while a commit waits for node 3, whose applier waits for a lock. Node 1 gives up
# after 1.5 s, which a busy machine can take. Such an attempt shows nothing and is repeated; one must be in time.
while_awaited() {
    local attempt
    for attempt in {1..10}; do
        waiter=$1$attempt
        session_open "$waiter" 1
        id=$(session "$waiter" "SELECT CONNECTION_ID()")
        must session locker "LOCK TABLES t.k READ"
        log_mark 1
        session_send "$waiter" "INSERT INTO t.k VALUES ('$waiter')"
        must wait_until 10 has_row reader "$waiter"
        must "$1"
        gave_up || return 0
        say "    attempt $attempt: node 1 stopped waiting before $1 had ended"
        must session locker "UNLOCK TABLES"
        must wait_until 20 caught_up
    done
    return 1
}
unlock_and_read() {
    sleep 0.3 # a commit that does not wait has returned by then
    waiting=$(session killer "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE ID=$id AND INFO LIKE 'INSERT%'")
    session locker "UNLOCK TABLES" && session_answer "$waiter" &&
        found=$(session locker "SELECT COUNT(*) FROM t.k WHERE k='$waiter'")
}
list_and_kill() {
    [ "$(session killer "DO (SELECT COUNT(*) FROM information_schema.PROCESSLIST); KILL $id; SELECT 'done'")" = done ]
}

must while_awaited unlock_and_read
expect_same "a commit waits while an applier has to" 1 "$waiting"
expect_same "and is read there when it returns" 1 "$found"
expect "KILL does not wait for node 3" while_awaited list_and_kill
# The table stays locked.
must sql 1 "INSERT INTO t.k VALUES ('while node 3 stands still')"
expect "the others do not wait for ever" gave_up
expect_same "the second one has it" 1 "$(sql 2 "SELECT COUNT(*) FROM t.k WHERE k='while node 3 stands still'")"
must session locker "UNLOCK TABLES"
must node_wait 3
must wait_until 20 caught_up
expect_same "waited for again" 0 "$(stale 20 c)"
must sql 1 "CREATE TABLE t.d (i INT PRIMARY KEY)"
expect_same "and what a statement in total order makes" "0 0" "$(sql 2 'SELECT COUNT(*) FROM t.d') $(sql 3 'SELECT COUNT(*) FROM t.d')"
must sql 1 "SET GLOBAL wsrep_provider_options='ack.level=majority'"
expect "writes go on" sql 1 "INSERT INTO t.k VALUES ('last')"
expect "the same rows everywhere" tables_equal "1 2 3" t.k
