# shellcheck shell=bash
# DDL that fails on one node for a local reason, and leaves its tables as they are on the other nodes, starts no vote.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
other_engines keep
test_begin
must with_plugin
must cluster_start 3
must sql 1 "CREATE DATABASE t; CREATE TABLE t.r (id INT PRIMARY KEY); CREATE USER plain@localhost$IDENTIFIED; GRANT ALL ON t.* TO plain@localhost"
rows=0
all_stay() { sql 2 "INSERT INTO t.r VALUES ($((++rows)))" && tables_equal "1 2 3" t.r && ! log_says 2 "initiates vote"; }
fails_with() { [[ $("${@:2}" 2>&1) == *"ERROR $1 "* ]]; }
differences_are() { [ "$(status 2 lockstep_ddl_difference_count)" = "$1" ]; }
has_tables() { [ "$(sql "$1" "SET wsrep_sync_wait = 15; SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'report'")" = "$2" ]; }

# export_beside NODE: a database with a table, and a file in its directory on that node.
export_beside() {
    sql 1 "CREATE DATABASE report; CREATE TABLE report.r (id INT PRIMARY KEY); CREATE PROCEDURE report.p() DO 1" && has_tables "$1" 1 &&
        sql "$1" "USE report; SELECT 1 INTO OUTFILE 'export.csv'"
}

for mask in 3 7; do
    say "  wsrep_ignore_apply_errors=$mask"
    for i in 1 2 3; do must sql $i "SET GLOBAL wsrep_ignore_apply_errors = $mask"; done
    must sql 1 "SET GLOBAL read_only = ON"
    for statement in "ANALYZE TABLE r" "OPTIMIZE TABLE r"; do
        expect "$statement is refused on a read-only node" fails_with 1290 client 1 --user=plain t -e "$statement"
        expect "  and all nodes stay" all_stay
    done
    for statement in "ANALYZE TABLE r PERSISTENT FOR ALL" "REPAIR TABLE r"; do
        client 1 --user=plain t -e "$statement" >/dev/null 2>&1
        expect "they stay after $statement" all_stay
    done
    expect_same "none is reported as a mismatch" "[]" "$(status 2 lockstep_ddl_mismatches)"
    must sql 1 "SET GLOBAL read_only = OFF"

    for node in 1 3; do
        must export_beside $node
        if [ $node = 1 ]; then
            expect "DROP DATABASE fails beside an exported file" fails_with 1010 sql 1 "DROP DATABASE report"
        else
            expect "it succeeds if the file is on another node" sql 1 "DROP DATABASE report"
        fi
        expect "  all nodes stay" all_stay
        expect "  and have dropped the table" eval 'has_tables 1 0 && has_tables 2 0 && has_tables 3 0'
        expect_same "  and the routine" 0 "$(sql $node "SELECT COUNT(*) FROM mysql.proc WHERE db = 'report'")"
        expect "  the database that remains is reported" wait_until 20 differences_are 1
        must mv "$(node_dir $node)/data/report/export.csv" "$LS_WORK/"
        expect "  the log's advice removes the directory" sql 1 "DROP DATABASE IF EXISTS report"
        must all_stay
        expect "  there too" test ! -e "$(node_dir $node)/data/report"
        expect "  which ends the report" wait_until 20 differences_are 0
    done
done

replace="CREATE OR REPLACE DATABASE report COLLATE latin2_bin"
is_stalled() { [ "$(status "$1" lockstep_apply_stalled)" = ON ]; }
loses_connection() { [[ $(sql 1 "$1" 2>&1) =~ ERROR\ (1927|2013|2026) ]]; }
move_export() { mv "$(node_dir "$1")/data/report/export.csv" "$LS_WORK/"; }
is_replaced() {
    local i
    for i in 1 2 3; do
        has_tables $i 0 && [ "$(sql $i "USE report; SELECT @@collation_database")" = latin2_bin ] || return 1
    done
    sql 1 "DROP DATABASE report"
}

must export_beside 1
must sql 1 "CREATE TABLE report.own (n INT NOT NULL) ENGINE=CSV"
expect "CREATE OR REPLACE DATABASE is refused beside an exported file" fails_with 1180 sql 1 "$replace"
expect "  all nodes stay" all_stay
expect "  and keep the tables" eval 'has_tables 1 2 && has_tables 2 2 && has_tables 3 2'
must move_export 1
expect "  until the file is moved" sql 1 "$replace"
expect "  which replaces it on all nodes" is_replaced

for mask in 3 7; do
    must sql 3 "SET GLOBAL wsrep_ignore_apply_errors = $mask"
    must export_beside 3
    expect "it succeeds if the file is on another node (mask $mask)" sql 1 "$replace"
    expect "  which is stalled" wait_until 30 is_stalled 3
    must move_export 3
    expect "  until the file is moved" is_replaced
    expect "  and stays" all_stay
done

must export_beside 1
must sql 1 "SET GLOBAL wsrep_provider_options = 'ddl.unsafe=report'"
expect "a client's node that executes it all the same closes the connection" loses_connection "$replace"
expect "  and is stalled" wait_until 30 is_stalled 1
must move_export 1
expect "  until the file is moved" is_replaced
expect_same "no difference remains" 0 "$(status 2 lockstep_ddl_difference_count)"
