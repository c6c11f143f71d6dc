# The server stores no position with its own CREATE TABLE ... SELECT, a failed replacement becomes a DROP TABLE of the
# provider's making, and CREATE TABLE ... LIKE a temporary table is two statements. Backups, restores and exports are exact
# across them, and across statements that answer with a report.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
test_begin
must cluster_start 1
store=$LS_WORK/archive

state() {
    local table
    for table in $(sql "$1" "SET wsrep_sync_wait=15; SHOW TABLES FROM t"); do
        sql "$1" "SHOW CREATE TABLE t.$table; SELECT * FROM t.$table ORDER BY 1"
    done
}
# note: sets `seqno` to the node's position, and keeps the state there.
note() {
    state 1 >"$LS_WORK/state"
    seqno=$(status 1 wsrep_last_committed)
    mv "$LS_WORK/state" "$LS_WORK/state.$seqno"
}
on() { PATH=$(server_path) "$(ctl_program)" --defaults-file="$(node_dir 1)/my.cnf" "$@" </dev/null; }
# back_up [FIRST [LAST]]: the statements run within the backup, before and after the copying.
back_up() {
    # shellcheck disable=SC2031 # only for this command
    PATH=$LS_WORK/bin:$PATH FIRST=${1:-DO 0} LAST=${2:-DO 0} must exits_with 0 on --user=app --socket="$(node_dir 1)/sock" backup "$store"
}
mkdir "$LS_WORK/bin"
cat >"$LS_WORK/bin/mariabackup" <<SCRIPT
#!/bin/sh -e
run() { mariadb --no-defaults --user=root --socket="$(node_dir 1)/sock" -e "\$1"; }
[ "\$2" != --backup ] || run "\$FIRST"
$(command -v mariabackup) "\$@"
[ "\$2" != --backup ] || run "\$LAST"
SCRIPT
chmod 755 "$LS_WORK/bin/mariabackup"
is_archived() { on archive "$store" --once >/dev/null && exits_with 0 on log --from "$store" --seqno "$seqno"; }
restores() {
    node_kill 2
    rm -rf "$(node_dir 2)"
    mkdir "$(node_dir 2)"
    CLUSTER=restored NODES=0 node_configure 2
    touch "$(node_dir 2)/started"
    server_owns "$(node_dir 2)"
    exits_with "$1" on restore "$store" --datadir "$(node_dir 2)/data" --yes --json "${@:2}"
}
# restored_equals SEQNO ARG...
restored_equals() {
    restores 0 "${@:2}" && ctl_json "j['seqno'] == $1" && node_start 2 --wsrep-new-cluster && state 2 | diff "$LS_WORK/state.$1" -
}

must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE a (id INT PRIMARY KEY); INSERT INTO a VALUES (1); CREATE TABLE b SELECT 2 AS i"
note
back_up
expect "a backup right after the statement restores to it" restored_equals "$seqno" --to latest
expect "and to no earlier seqno" restores 4 --before "$seqno"

must sql 1 "INSERT INTO t.a VALUES (2)"
note
before=$seqno
back_up "USE t; CREATE OR REPLACE TABLE a SELECT 3 AS id; CREATE TABLE c SELECT 4 AS i; CREATE TABLE IF NOT EXISTS d SELECT 5 AS i" \
    "CREATE TABLE t.e SELECT 6 AS i"
note
expect "a backup that meets such statements needs the archive" restores 4 --to latest
expect "and says so" ctl_said "may or may not have the CREATE TABLE ... SELECT at seqno $seqno"
must eventually is_archived
expect "with which it restores, whichever tables it has" restored_equals "$seqno" --to latest
expect "a restore to just before them has the table that was replaced" restored_equals "$before" --before $((before + 1))

must sql 1 "CREATE TABLE IF NOT EXISTS t.d SELECT 7 AS i"
expect_same "IF NOT EXISTS orders nothing if the table exists" "$seqno" "$(status 1 wsrep_last_committed)"
must refused 1062 1 "CREATE OR REPLACE TABLE t.a (id INT PRIMARY KEY) SELECT 1 AS id UNION ALL SELECT 1"
note
dropped=$seqno
must sql 1 "CREATE TABLE t.a (n INT PRIMARY KEY); INSERT INTO t.a VALUES (8)"
must refused 1050 1 "USE t; CREATE TEMPORARY TABLE a (hides INT); CREATE TABLE f LIKE a; CREATE TABLE t.g LIKE a; CREATE TABLE g LIKE a"
must sql 1 "INSERT INTO t.a VALUES (9); ALTER TABLE t.a ADD later INT"
must sql 1 "USE t; CREATE TABLE p (id INT PRIMARY KEY) PARTITION BY HASH (id); ANALYZE TABLE a, p; INSERT INTO p VALUES (1);
    /* a report */ OPTIMIZE TABLE a; REPAIR TABLE a; ALTER TABLE p ANALYZE PARTITION ALL; INSERT INTO p VALUES (2)" >/dev/null
note
must eventually is_archived
must ctl_exits 0 1 log --table t.a --seqno "$dropped"
expect "log lists the drop of a failed replacement" ctl_said "DROP TABLE IF EXISTS .t...a."
expect "undo points to restore" ctl_exits 4 1 undo "$dropped" --yes
must ctl_exits 0 1 log export "$LS_WORK/binlog" --seqno "$((before + 1))-$seqno"
expect "an export crosses it, and the temporary table" eval "mariadb-binlog --no-defaults --verify-binlog-checksum '$LS_WORK/binlog' | replay_on 2 >/dev/null"
expect "to the same tables" diff "$LS_WORK/state.$seqno" <(state 2)
expect "so does a restore" restored_equals "$seqno" --to latest
