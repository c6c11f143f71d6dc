# A restore applies the log as a node does: with the backup's settings for appliers, and in a server that has no network socket and
# runs no events. Rows that do not fit end it.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
need ss
without_switch
test_begin
must cluster_start 1
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE a (id INT PRIMARY KEY, n INT); CREATE TABLE streamed LIKE a; CREATE TABLE ticks (id SERIAL);
    SET GLOBAL slave_exec_mode = IDEMPOTENT, GLOBAL event_scheduler = OFF"
locally() { must sql 1 "SET wsrep_on = OFF, sql_log_bin = OFF; $1"; }
has_fragments() { [ "$(sql 1 "SELECT COUNT(*) FROM mysql.wsrep_streaming_log")" -gt 0 ]; }

coproc STREAM { client 1; }
echo "SET wsrep_trx_fragment_size = 1; BEGIN; INSERT INTO t.streamed VALUES (1, 1);" >&"${STREAM[1]}"
must wait_until 30 has_fragments
must backs_up 0 1
printf '%s\n' "INSERT INTO t.streamed VALUES (2, 2); COMMIT;" quit >&"${STREAM[1]}"
must wait_until 30 eval '! has_fragments'

must client 1 --default-character-set=utf8mb4 t <<'SQL'
CREATE EVENT ticks ON SCHEDULE EVERY 1 SECOND DO INSERT INTO ticks VALUES ();
ALTER EVENT ticks COMMENT 'it stays enabled';
CREATE EVENT enable ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1;
ALTER EVENT enable RENAME TO do;
CREATE EVENT past ON SCHEDULE AT '2001-01-01' ON COMPLETION PRESERVE DO DO 1;
CREATE EVENT IF NOT EXISTS ticks ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1;
CREATE TABLE keyless (n INT);
SET sql_mode = ORACLE;
DELIMITER //
CREATE PACKAGE pack AS FUNCTION f RETURN INT; END//
CREATE PACKAGE BODY pack AS FUNCTION f RETURN INT AS BEGIN RETURN 7; END; END//
SQL
must client 1 <<<"$(seq -f 'INSERT INTO t.keyless VALUES (%g);' 200) ALTER TABLE t.keyless ADD id SERIAL"
locally "INSERT INTO t.a VALUES (1, 0)"
must sql 1 "DELETE FROM t.a WHERE id = 1; INSERT INTO t.a VALUES (2, 0)"
locally "DELETE FROM t.a"
must sql 1 "INSERT INTO t.a VALUES (2, 2)"
duplicate=$(status 1 wsrep_last_committed)
must sql 1 "INSERT INTO t.a VALUES (3, 3)"
must archive_all 1

# Prints "seen" for each look at the restore's server, and the TCP and UDP sockets that it has.
watch_sockets() {
    local pid
    while [ -d "$LS_WORK" ] && [ ! -e "$LS_WORK/restored" ]; do
        for pid in $(pgrep -f "datadir=$(node_dir 2)/data .*wsrep-provider="); do echo seen && ss -Hatunp | grep "pid=$pid,"; done
        sleep 0.1
    done
}
watch_sockets >"$LS_WORK/sockets" 9>&- &
watcher=$!
must restores_to 0 2 --to latest
touch "$LS_WORK/restored" && wait "$watcher"
expect_same "the server with the provider has no network socket" seen "$(sort -u "$LS_WORK/sockets")"
must node_start 2 --wsrep-new-cluster --event-scheduler=OFF
expect_different "the result is another cluster" "$(status 1 wsrep_cluster_state_uuid)" "$(status 2 wsrep_cluster_state_uuid)"
expect "a missing row, a duplicate and a stream from before the backup end as on a node" tables_equal "1 2" t.a t.streamed
expect "rows without a key are numbered in their order" tables_equal "1 2" t.keyless
expect_same "a package can be called" 7 "$(sql 2 "USE t; SET sql_mode = ORACLE; SELECT pack.f()")"
expect_same "the events have their status, and none has run" "do DISABLED past DISABLED ticks ENABLED 0" \
    "$(sql 2 "SELECT name, status FROM mysql.event WHERE db = 't' ORDER BY 1; SELECT COUNT(*) FROM t.ticks" | xargs)"

expect "without the backup's setting, the duplicate ends the restore" restores_to 3 2 --to latest --server-option slave-exec-mode=STRICT
expect "which names it" ctl_said "rows of seqno $duplicate do not fit the backup.*1062"
