# shellcheck shell=bash
# A table that is replaced in the middle of an online change is never reported as changed. A failed replacement of another
# table, or a later one, costs no node.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/ctl.sh"
. "$(dirname "$0")/alter.sh"
test_begin
must cluster_start 3
must rows_table a 10
must rows_table report 1
replace="CREATE OR REPLACE TABLE t.a (id INT PRIMARY KEY) SELECT 1 AS id"
is_open() { [[ $(status "$1" wsrep_schema_change) = "{"* ]]; }
# fails_alike NODE: a replacement fails there, and all nodes drop the table.
fails_alike() {
    local i
    sql "$1" "CREATE OR REPLACE TABLE t.gone (id INT PRIMARY KEY)" &&
        refused 1062 "$1" "CREATE OR REPLACE TABLE t.gone (id INT PRIMARY KEY) SELECT 1 AS id UNION ALL SELECT 1" || return 1
    for i in 1 2 3; do
        refused 1146 "$i" "SET wsrep_sync_wait = 1; SELECT * FROM t.gone" && node_is_synced "$i" || return 1
    done
}

must alter_until "ddl.change.*start," 1 1 t.a "ADD INDEX by_s (s)" --connect-timeout=600s
must wait_until 60 is_open 3
expect "another table can be replaced with its rows" sql 3 "CREATE OR REPLACE TABLE t.report (PRIMARY KEY (id)) SELECT * FROM t.a"
expect "and its replacement can fail" fails_alike 3
expect "the table itself cannot be replaced" refused 1213 3 "$replace"
expect "its node has dropped it, and leaves" wait_until 60 log_says 3 "may have dropped its table on this node only"
must alter_signal CONT
expect "the other nodes make the change" alter_ends 0
node_kill 3
must node_start 3
expect "all nodes have the index" defined_alike t.a 1 2 3
expect "on the old table" defined 3 t.a by_s
expect "a replacement can fail after the change" fails_alike 2

must alter_until "ddl.change.*start," 1 1 t.a "ADD INDEX by_n (n)" --connect-timeout=600s
for i in 1 2 3; do must sql "$i" "SET wsrep_on = OFF; $replace"; done
must alter_signal CONT
expect "a statement that fails everywhere has not made the new definition" alter_ends 1
expect "and the command says so" ctl_said "ALTER TABLE has failed on"
