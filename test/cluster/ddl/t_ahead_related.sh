# A table is copied ahead beside writers of related tables. One that only might change it, through a trigger, does not cancel the statement.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ahead.sh
. "$(dirname "$0")/lib/ahead.sh"
ahead_begin
must cluster_start 2
AHEAD_ROWS=2000
must ahead_table
must sql 1 "CREATE TABLE t.source (id SERIAL); CREATE TRIGGER t.rarely AFTER INSERT ON t.source FOR EACH ROW UPDATE t.m SET n = 0 WHERE id = -1"
must tables_equal "1 2" t.source
log_mark 1 2

inserts() { while [ ! -e "$LS_WORK/stop" ]; do echo "INSERT INTO t.source VALUES ();" && sleep 0.005; done; }
writers=()
for i in 1 2 2; do
    inserts | client "$i" --force 2>/dev/null &
    writers+=($!)
done
for i in 1 2 3 4 5; do
    sleep 0.5
    expect "copy $i succeeds" sql 1 "ALTER TABLE t.m FORCE, $BY_COPY, LOCK=SHARED"
done
touch "$LS_WORK/stop"
wait "${writers[@]}"
expect "the writers have written" test "$(sql 1 "SELECT COUNT(*) FROM t.source")" -gt 10
expect "  the same rows on both nodes" tables_equal "1 2" t.source

must sql 1 "USE t; CREATE TABLE p (id INT PRIMARY KEY) SELECT 1 AS id; ALTER TABLE m ADD p INT DEFAULT 1, ADD FOREIGN KEY (p) REFERENCES p (id);
    INSERT INTO m (id, n) SELECT seq, seq FROM seq_2001_to_20000"
# copy_beside CLAUSE COMMAND...
copy_beside() {
    local status=0
    tables_equal "1 2" t.k && slow 1 2 && ahead_launch 1 "ALTER TABLE t.m $1, $BY_COPY" && all_build 1 2 && "${@:2}" || status=1
    fast
    ahead_succeeds && return $status
}
writes() { for i in 1 2; do sql_within 20 $i "INSERT INTO t.m (id, n) VALUES (-1$i, 0); DELETE FROM t.m WHERE id = $i" || return 1; done; }
waits() { refused 1205 2 "SET lock_wait_timeout = 1; DELETE FROM t.m WHERE id = 9"; }
[[ $(sql 1 "SELECT VERSION()") = 10.* ]] || expect "a foreign key does not stop the writers of an online copy" copy_beside FORCE writes
expect "they wait for a new key to the table itself" copy_beside "ADD up INT DEFAULT 9, ADD FOREIGN KEY (up) REFERENCES t.m (id)" waits
expect "  and once it has one" copy_beside FORCE waits
expect "the rows are equal" rows_alike "1 2"
expect "no node has done the work in the order" all_were_built 1 2
