# shellcheck shell=bash
# CREATE OR REPLACE TABLE ... SELECT drops the old table before the server calls the provider. However it ends, Synced
# nodes are equal.
# shellcheck source=test/cluster/lib/streams.sh
. "$(dirname "$0")/lib/streams.sh"
. "$(dirname "$0")/lib/ctl.sh"
test_begin
NODE_OPTIONS="evs.suspect_timeout=PT3S;"
NODE_CNF="lower-case-table-names=1"
must with_plugin
must spaces_make 3
must cluster_prepare 3
NODE_CNF+=$'\nthread-handling=pool-of-threads' node_configure 1
must cluster_launch
must sql 1 "CREATE DATABASE t; CREATE TABLE t.source (id INT PRIMARY KEY); INSERT INTO t.source VALUES (1)"

twice="(id INT PRIMARY KEY) SELECT 1 AS id UNION ALL SELECT 1"
# A lock with this prefix is local, so it is granted also while its node applies nothing.
slow="(id INT PRIMARY KEY) SELECT 7 + GET_LOCK('lockstep-go', 300) AS id FROM t.source"
old() { must sql 1 "SET NAMES utf8; CREATE OR REPLACE TABLE t.$1 (id INT PRIMARY KEY); INSERT INTO t.$1 VALUES (5)"; }
# ids TABLE NODE...: its row on each node, or the error.
ids() {
    local node
    for node in "${@:2}"; do
        sql "$node" "SET NAMES utf8, wsrep_sync_wait = 15; SELECT id FROM t.$1" 2>&1 | sed -n 's/^\(ERROR \)\?\([0-9]\+\).*/\2/p'
    done | paste -sd ' '
}
gone="1146 1146 1146"
is_waiting() { [ "$(sql "$1" "SELECT COUNT(*) FROM information_schema.processlist WHERE state = 'User lock'")" = 1 ]; }
is_out() { [ "$(status "$1" wsrep_cluster_status)" = Disconnected ]; }
is_marked() { grep -q '^ddl:' "$(node_dir "$1")/data/grastate.dat"; }
# begin NODE: its client has dropped t.r, and waits in the SELECT until `proceed`.
begin() {
    old r
    must wait_until 20 counts 1 "$1" t.r
    session_open gate "$1"
    must session gate "DO GET_LOCK('lockstep-go', 0)"
    session_open client "$1"
    session_send client "SET wsrep_retry_autocommit = 0; CREATE OR REPLACE TABLE t.r $slow"
    must wait_until 20 is_waiting "$1"
}
proceed() { session_close gate; }
gets() { timeout 60 grep -qm 1 "^ERROR $1" <&"${LS_SESSION_OUT[client]}"; }

# dropped_by TEXT ERROR TABLE STATEMENT
dropped_by() {
    old "$3"
    expect "$1 fails" refused "$2" 1 "SET NAMES utf8; USE t; $4"
    expect_same "  and the table is gone on all nodes" "$gone" "$(ids "$3" 1 2 3)"
}
dropped_by "a replacement with a duplicate key" 1062 r "CREATE OR REPLACE TABLE r $twice"
old r
must wait_until 20 counts 1 2 t.r
expect "one on a node without the thread pool fails" refused 1062 2 "CREATE OR REPLACE TABLE t.r $twice"
expect_same "  and the table is gone on all nodes" "$gone" "$(ids r 1 2 3)"
dropped_by "one without a row" 1060 r "CREATE OR REPLACE TABLE t . r SELECT 1 AS a, 2 AS a"
# shellcheck disable=SC2016 # SQL's quotes
dropped_by "one with an odd name" 1062 '`é ``x`' 'CREATE /* a */ OR REPLACE TABLE `é ``x`'" $twice"
dropped_by "one in capitals and latin1" 1062 é "SET NAMES latin1; CREATE OR REPLACE TABLE T."$'\xc9'" $twice"
dropped_by "one in brackets" 1062 r "SET sql_mode = MSSQL; CREATE OR REPLACE TABLE [t].[r] $twice"
dropped_by "one with a leading dot" 1062 r "CREATE OR REPLACE TABLE .r $twice"
dropped_by "a prepared one" 1062 r "EXECUTE IMMEDIATE 'CREATE OR REPLACE TABLE r $twice'"
must sql 1 "CREATE PROCEDURE t.p() CREATE OR REPLACE TABLE r $twice"
dropped_by "one in a procedure" 1062 r "CALL p()"
dropped_by "one under LOCK TABLES" 1062 r "LOCK TABLES r WRITE; CREATE OR REPLACE TABLE r $twice"
dropped_by "one without a binary log" 1062 r "SET sql_log_bin = 0; CREATE OR REPLACE TABLE r $twice"
dropped_by "one of a parent table" 1062 r "CREATE TABLE child (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES r (id));
    SET foreign_key_checks = 0; CREATE OR REPLACE TABLE r $twice"
must sql 1 "DROP TABLE t.child"

old r
must sql 1 "CREATE TABLE t.child (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES r (id))"
expect "one that may not drop a parent fails" refused 1451 1 "CREATE OR REPLACE TABLE t.r $twice"
must sql 1 "DROP TABLE t.child"
expect "one whose source is missing fails" refused 1146 1 "CREATE OR REPLACE TABLE t.r SELECT * FROM t.none"
expect "so does one of a new table" refused 1062 1 "CREATE OR REPLACE TABLE t.new $twice"
expect "and one of a temporary table" refused 1062 1 "CREATE OR REPLACE TEMPORARY TABLE t.r $twice"
expect_same "  and no node drops anything" "5 5 5" "$(ids r 1 2 3)"
expect "one that is not replicated fails" refused 1062 1 "SET wsrep_on = OFF; CREATE OR REPLACE TABLE t.r $twice"
expect_same "  on its node only" "1146 5 5" "$(ids r 1 2 3)"
must sql 2 "CREATE OR REPLACE TABLE t.r (PRIMARY KEY (id)) SELECT id FROM t.source"
must sql 1 "SET wsrep_sync_wait = 15; SET sql_log_bin = 0; CREATE OR REPLACE TABLE t.r (PRIMARY KEY (id)) SELECT 2 AS id"
expect_same "one that succeeds replaces the table" "2 2 2" "$(ids r 1 2 3)"

begin 1
must sql 2 "CREATE OR REPLACE TABLE t.r (PRIMARY KEY (id)) SELECT 9 AS id"
expect "of two replacements one loses" gets 1213
proceed
session_close client
expect_same "  and the winner's table stays" "9 9 9" "$(ids r 1 2 3)"

begin 1
must sql 2 "CREATE OR REPLACE TABLE t.r LIKE t.source; INSERT INTO t.r VALUES (8)"
expect "it also loses against one with LIKE" gets 1213
proceed
session_close client
expect_same "  whose table stays" "8 8 8" "$(ids r 1 2 3)"

begin 1
must sql 1 "KILL QUERY $(sql 1 "SELECT id FROM information_schema.processlist WHERE state = 'User lock'")"
proceed
expect "a killed one fails" gets "1[03]"
session_close client
expect_same "  and the table is gone on all nodes" "$gone" "$(ids r 1 2 3)"
# aborted_by TEXT STATEMENT: node 2's statement aborts a replacement, and needs nothing of its table.
aborted_by() {
    begin 1
    sql 2 "$2" 2>/dev/null
    proceed
    expect "$1 aborts a replacement" gets "1[23]1"
    session_close client
    expect_same "  and the table is gone on all nodes" "$gone" "$(ids r 1 2 3)"
}
aborted_by "DDL that fails on its source" "CREATE TABLE t.taken (id INT PRIMARY KEY); RENAME TABLE t.source TO t.taken"
aborted_by "a DROP TABLE of it and another table" "CREATE TABLE t.other (id INT PRIMARY KEY); DROP TABLE t.other, t.r"
expect "no node has left" cluster_has_size 1 3
expect_same "  or reports a mismatch" "[]" "$(status 2 lockstep_ddl_mismatches)"
expect "  or needs an SST after a crash" eval "! is_marked 1"

rivals=()
for node in 1 1 2 3; do
    for i in $(seq 150); do
        echo "CREATE OR REPLACE TABLE t.r $twice; CREATE OR REPLACE TABLE t.r (id INT PRIMARY KEY) SELECT $node$i AS id;"
    done | timeout 120 mariadb --no-defaults -u root --socket="$(node_dir "$node")/sock" --force >/dev/null 2>&1 &
    rivals+=($!)
done
ends() {
    wait "$1"
    [ $? != 124 ]
}
for pid in "${rivals[@]}"; do expect "one of four sessions that replace the same table ends" ends "$pid"; done
last=$(ids r 2)
expect_same "  and all nodes have the same one" "$last $last $last" "$(ids r 1 2 3)"

begin 1
must node_kill 1
session_close client
proceed
must node_start 1
expect_same "its node crashes: all nodes have the old table" "5 5 5" "$(ids r 1 2 3)"

# needed_by TEXT STATEMENT: it runs on another node meanwhile.
needed_by() {
    begin 1
    must sql 2 "$2"
    expect "$1: the replacement fails" gets "1[012]"
    proceed
    session_close client
    expect "  its node leaves" wait_until 60 is_out 1
    must node_stop 1
    must node_start 1
}
must sql 1 "CREATE TABLE t.next (id INT PRIMARY KEY); INSERT INTO t.next VALUES (6)"
needed_by "another node swaps the table" "RENAME TABLE t.r TO t.former, t.next TO t.r"
expect_same "  and all nodes have both tables" "6 6 6 5 5 5" "$(ids r 1 2 3) $(ids former 1 2 3)"
needed_by "another node creates a view of it" "CREATE VIEW t.v AS SELECT id FROM t.r"
expect_same "  and all nodes have the view" "5 5 5" "$(ids v 1 2 3)"

# fails_behind STATEMENT: node 2's statement is ordered before the drop, and node 1 applies neither until `catch_up`.
fails_behind() {
    begin 1
    session_open holder 1
    must session holder "LOCK TABLES t.taken WRITE"
    must sql 2 "INSERT INTO t.taken SELECT COUNT(*) FROM t.taken; $1"
    must sql 1 "KILL QUERY $(sql 1 "SELECT id FROM information_schema.processlist WHERE state = 'User lock'")"
    proceed
    must gets "1[03]"
    must session client "DO 1"
    session_close client
}
catch_up() { session_close holder; }
must sql 2 "SET GLOBAL wsrep_provider_options = 'ddl.dismiss=$(status 2 wsrep_last_committed)'"
fails_behind "DROP TABLE t.r"
expect "a node that has not applied its drop needs an SST after a crash" is_marked 1
catch_up
expect_same "  the table is gone on all nodes" "$gone" "$(ids r 1 2 3)"
expect "  and then so is the mark" wait_until 20 eval "! is_marked 1"
fails_behind "RENAME TABLE t.r TO t.kept"
expect_same "  and an earlier DROP TABLE is no mismatch" "[]" "$(status 2 lockstep_ddl_mismatches)"
catch_up
expect "an earlier RENAME TABLE makes it leave" wait_until 30 is_out 1
must node_stop 1
must node_start 1
expect_same "  and all nodes have the renamed table" "5 5 5" "$(ids kept 1 2 3)"

begin 1
session_open holder 1
must session holder "LOCK TABLES t.taken WRITE"
must sql 2 "INSERT INTO t.taken VALUES (99); CREATE VIEW t.early AS SELECT id FROM t.r"
proceed
is_replaced() { [ "$(ids r 2)" = 8 ]; }
must wait_until 30 is_replaced
catch_up
expect "a view that is ordered before a replacement commits makes its node leave" wait_until 30 is_out 1
session_close client
must node_stop 1
must node_start 1
expect_same "  and all nodes have the view of the new table" "8 8 8" "$(ids early 1 2 3)"

old r
must wait_until 20 counts 1 1 t.r
session_open client 1
session_open holder 1
must session holder "LOCK TABLES t.taken WRITE"
must sql 1 "SET GLOBAL wsrep_provider_options = 'fc.time_limit=0'"
seq -f 'INSERT INTO t.taken VALUES (%g);' 100 999 | client 2 &
writer=$!
is_held_back() { [ "$(status 1 wsrep_flow_control_active)" = true ]; }
must wait_until 60 is_held_back
session_send client "SET wsrep_sync_wait = 0; CREATE OR REPLACE TABLE t.r SELECT 1 AS a, 2 AS a"
expect "a drop does not keep its locks until flow control ends" gets 1060
catch_up
session_close client
must wait "$writer"
expect_same "  and the table is gone on all nodes" "$gone" "$(ids r 1 2 3)"

cut_off() {
    begin 1
    must space_cut 1
    must wait_until 30 not_primary 1
    proceed
    expect "$1" gets "1[012]"
    session_close client
}
cut_off "its node is cut off: the client gets an error"
must space_mend 1
expect "  the node leaves when it is back" wait_until 60 is_out 1
must node_stop 1
must node_start 1
expect_same "  and all nodes have the old table" "5 5 5" "$(ids r 1 2 3)"

must node_stop 3
cut_off "its node is cut off, and is the last one: the client gets an error"
must node_kill 2
must sql 1 "SET GLOBAL wsrep_provider_options = 'pc.bootstrap=YES'"
must node_wait 1 60
must space_mend 1 # only now: node 2's kernel still sends its last heartbeats, in which it is primary
expect "  it goes on alone" wait_until 20 eval "! is_marked 1"
must node_launch 3
expect "  a node that returns leaves" wait_until 60 log_says 3 "has recovered from interrupted DDL without this node"
must node_stop 3
must node_start 3
expect_same "  and its SST takes the table" "1146 1146" "$(ids r 1 3)"
