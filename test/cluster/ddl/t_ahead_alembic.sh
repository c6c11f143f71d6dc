# With the default options, Alembic migrates a large table through HAProxy, while the application's sessions there go on writing.
# shellcheck shell=bash source=test/cluster/lib/keeps_writer.sh
. "$(dirname "$0")/lib/keeps_writer.sh"
# shellcheck source=test/cluster/lib/ahead.sh
. "$(dirname "$0")/lib/ahead.sh"
test_begin
must /usr/bin/python3 -c "import alembic, pymysql" # python3-oslo.db brings Alembic
must gcc -shared -fPIC -o "$LS_WORK/slow_atan.so" shims/slow_atan.c -lm
NODE_PRELOAD=$LS_WORK/slow_atan.so
proxied_cluster
must sql 1 "CREATE TABLE t.m (id INT PRIMARY KEY, n INT NOT NULL, s VARCHAR(500));
    INSERT INTO t.m SELECT seq, 0, REPEAT('s', 450) FROM t.seq_1_to_$AHEAD_ROWS"
must ahead_column
must rows_alike "1 2 3"
must make_writer 1
log_mark 1 2 3

# writer NAME STATEMENT: one session, which prints a line for each commit.
writer() {
    until [ -e "$LS_WORK/stop" ]; do echo "$2; SELECT 1 FROM DUAL WHERE ROW_COUNT() = 1;" && sleep 0.1; done |
        through 3306 --force --unbuffered --skip-reconnect >"$LS_WORK/$1.commits" 2>"$LS_WORK/$1.errors"
}
committed() { grep -cx 1 "$LS_WORK/$1.commits"; }
reaches() { [ "$(committed "$1")" -ge "$2" ]; }
# For longer than the health checks would bear a stalled node.
goes_on() { wait_until 40 reaches "$1" $(($(committed "$1") + 80)); }
migrate() {
    slow 1 2 3
    in_space 4 /usr/bin/python3 -B "$LS_ROOT/test/cluster/frameworks/alembic_steps.py" "$1" >"$LS_WORK/ahead.out" 2>&1 &
    AHEAD_PID=$!
    wait_until 60 is_at_work 1 || ! cat "$LS_WORK/ahead.out"
}
writer other "INSERT INTO t.k VALUES (UUID())" 9>&- &
writers=($!)
writer own "UPDATE t.m SET n = n + 1 WHERE id = 1" 9>&- &
writers+=($!)

must migrate column
expect "alter_column stops no writes to another table" goes_on other
expect "  while all nodes build" all_build 1 2 3
fast
expect "  and succeeds" ahead_succeeds
must migrate index
expect "create_index stops no writes to its own table" goes_on own
expect "  while all nodes build" all_build 1 2 3
fast
expect "  and succeeds" ahead_succeeds

touch "$LS_WORK/stop"
wait "${writers[@]}"
expect_same "the other table's writer has had no error" 0 "$(grep -c ^ERROR "$LS_WORK/other.errors")"
expect_same "the table's own has had deadlock errors at most" 0 "$(grep ^ERROR "$LS_WORK/own.errors" | grep -vc '^ERROR 1213')"
expect_same "exactly the acknowledged writes are there" "$(committed other) $(committed own)" \
    "$(ask 3 "SELECT COUNT(*) FROM t.k; SELECT n FROM t.m WHERE id = 1")"
expect "all nodes have both changes" has "bigint.*by_angle" 1 2 3
expect "and equal rows" rows_alike "1 2 3"
expect "no node has done the work in the order" all_were_built 1 2 3
