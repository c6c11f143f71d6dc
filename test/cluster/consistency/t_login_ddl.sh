# DDL from init_connect reaches all nodes, also where it writes the tables of the accounts. If it costs its node the vote, that node does not crash.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
[ "${PATCHES:-}" != no ] || test_skip "a node without patches refuses an init_connect that calls a procedure"
must cluster_start 3
must sql 1 "CREATE DATABASE t; CREATE USER guest@localhost$IDENTIFIED; GRANT ALL ON t.* TO guest@localhost; SET GLOBAL init_connect = 'CALL t.login()'"
logs_in() { sql 1 "CREATE OR REPLACE PROCEDURE t.login() $1" && client 1 --user=guest -e "DO 0"; }
on_each() { for i in 1 2 3; do sql $i "SET wsrep_sync_wait = 15; $1"; done | xargs; }

must logs_in "CREATE TABLE t.made (id INT PRIMARY KEY)"
expect_same "its table is on all nodes" "made made made" "$(on_each "SHOW TABLES FROM t")"
must logs_in "CREATE USER made$IDENTIFIED"
must logs_in "GRANT SELECT ON t.made TO made"
expect_same "so are its account and its grant" "1 1 1" "$(on_each "SELECT COUNT(*) FROM mysql.tables_priv WHERE User = 'made'")"

# The server refuses the second account only after it has changed the first.
must sql 1 "CREATE USER clerk@localhost$IDENTIFIED; GRANT ALL ON t.* TO clerk@localhost WITH GRANT OPTION"
must sql 1 "CREATE OR REPLACE DEFINER = clerk@localhost PROCEDURE t.login() GRANT INSERT ON t.* TO made, missing IDENTIFIED BY 'Secret.3x'"
log_mark 1
expect "a statement that stops halfway ends the login" eval '! client 1 --user=guest -e "DO 0" 2>/dev/null'
has_left() { [ "$(sql 1 "SHOW STATUS LIKE 'wsrep_ready'" | cut -f2)" = OFF ]; }
expect "  and its node leaves, but runs" wait_until 30 has_left
