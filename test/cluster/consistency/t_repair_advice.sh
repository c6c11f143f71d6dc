# lockstepctl repair gives a table the rows of one node, deletes no only copy by a vote, and leaves alone what is meant to
# differ. Each piece of its advice is followed.
# shellcheck shell=bash source=test/cluster/lib/scrub.sh
. "$(dirname "$0")/lib/scrub.sh"
# on_all QUERY: its answers on the three nodes.
on_all() { for i in 1 2 3; do sql "$i" "SET wsrep_sync_wait=1; $1"; done | paste -sd ' '; }
count() { on_all "SELECT COUNT(*) FROM t.$1"; }
letters() { on_all "SELECT GROUP_CONCAT(v ORDER BY id SEPARATOR '') FROM t.letters"; }
spell() { alone "$1" "UPDATE t.letters SET v = SUBSTR('$2', id, 1)"; }

other_engines keep
test_begin
must with_plugin
must cluster_start 3
must sql 1 "CREATE DATABASE t; USE t;
    CREATE TABLE letters (id INT PRIMARY KEY, v CHAR) SELECT seq AS id, 'x' AS v FROM seq_1_to_9;
    CREATE TABLE own (id INT PRIMARY KEY); CREATE TABLE lone LIKE own; CREATE TABLE aria (id INT PRIMARY KEY) ENGINE=Aria;
    CREATE TABLE parent (id INT PRIMARY KEY) SELECT seq AS id FROM seq_1_to_9;
    CREATE TABLE child (id INT PRIMARY KEY, p INT REFERENCES parent (id) ON DELETE CASCADE); INSERT INTO child SELECT id, id FROM parent;
    CREATE TABLE big (id INT PRIMARY KEY, v LONGBLOB) SELECT 1 AS id, '' AS v;
    CREATE TABLE bare (v INT) SELECT seq AS v FROM seq_1_to_300;
    CREATE TABLE doc (FTS_DOC_ID BIGINT UNSIGNED NOT NULL PRIMARY KEY, v TEXT, FULLTEXT (v)); INSERT INTO doc VALUES (1, 'old')"
must tables_equal "1 2 3" t.doc

say "  no majority"
must spell 1 ABCEDFGIH && must spell 2 ACBDEFHGI && must spell 3 BACDFEGHI
expect "a table in which some rows have no majority is refused" repairs 4 t.letters
expect_same "... and stays" "ABCEDFGIH ACBDEFHGI BACDFEGHI" "$(letters)"
expect "the advised command" follows 0 "is right, and run" --from node1
expect_same "... gives all nodes the rows of that one" "ABCEDFGIH ABCEDFGIH ABCEDFGIH" "$(letters)"
must spell 1 xBCEDFGIH && must spell 2 AxCEDFGIH && must spell 3 ABxEDFGIH
expect "so is one in which each node is outvoted in some row" repairs 4 t.letters
expect "the advised command" follows 0 "is right, and run" --from node2
expect_same "... gives all nodes the rows of that one" "AxCEDFGIH AxCEDFGIH AxCEDFGIH" "$(letters)"

say "  rows that one node alone has"
must alone 3 "INSERT INTO t.lone SELECT seq FROM t.seq_1_to_50"
expect "they are not voted away" repairs 4
expect "... and the plan says so" ctl_said 'node3 has 50 rows .* that the majority lacks, which may be the only copy'
expect "alter does not copy over them" eval 'ctl_exits 4 1 alter --yes t.lone "MODIFY id BIGINT" && ctl_said "known to differ.*lockstepctl repair"'
must repairs 4
expect "the advice to keep them" follows 0 "To keep its rows, run"
expect_same "... keeps them" "50 50 50" "$(count lone)"
expect "... and lets alter go on" ctl_exits 0 1 alter --yes t.lone "MODIFY id BIGINT"
must tables_equal "1 2 3" t.lone
must alone 3 "INSERT INTO t.lone SELECT seq FROM t.seq_51_to_70"
expect "nor is much of a table" repairs 4 t.lone
expect "the advice to delete them" follows 0 "To delete them, run"
expect_same "... warns first" "    node3 has 20 rows" "$(sed -n '2s/ (.*//p' "$LS_WORK/ctl.out")"
expect_same "... deletes them" "50 50 50" "$(count lone)"
expect_same "... and saves them" 20 "$(grep -c ^INSERT "$LS_WORK/saved.sql")"

say "  tables that are meant to differ"
must alone 3 "INSERT INTO t.own VALUES (1), (2), (3); INSERT INTO t.aria VALUES (1)"
must spell 2 yyyyyyyyy
must ctl_exits 1 1 scrub --once --duty 100 --exclude t.own --max-pause=30s
expect "a repair of everything" repairs 1 --from node1
expect "... says what it leaves out" ctl_said '^t.own is left out, because the scrub excludes it'
expect_same "... and keeps that, and a table that is not replicated" "0 0 3 0 0 1" "$(count own) $(count aria)"
expect_same "... but repairs the rest" "AxCEDFGIH AxCEDFGIH AxCEDFGIH" "$(letters)"
expect "nor does the name of their database cover them" repairs 4 t
expect "the advised command" follows 0 "is right, and run" --from node3
expect_same "... copies the table that is not replicated" "1 1 1" "$(count aria)"
expect "the repair that the scrub advises" repairs 0
expect "... claims no more than it has compared" ctl_said '^Verified: the nodes are equal, apart from what was left out'
mapfile -t many < <(seq -f '--exclude=t.one_of_many_tables_%g' 40)
must ctl_exits 1 1 scrub --once --duty 100 "${many[@]}" --max-pause=30s
expect "if the scrub cannot post all that it excludes, tables must be named" repairs 4 --from node3
expect "the advised command" follows 0 "To repair it, run"
expect_same "... repairs the one that is" "3 3 3" "$(count own)"
must ctl_exits 0 1 scrub --once --duty 100 --max-pause=30s

say "  foreign keys"
must alone 3 "DELETE FROM t.parent WHERE id = 4"
expect "a child is not repaired without its parent" repairs 4 t.child
expect_same "... so it gets no orphan" "9 9 8" "$(count child)"
expect "the advised command" follows 0 "To repair it, run"
expect_same "... repairs both" "9 9 9 9 9 9" "$(count parent) $(count child)"

say "  repairs that stop"
must alone 3 "UPDATE t.bare SET v = -v"
expect "a table without a key does not fit into a short pause" repairs 1 t.bare --from node3 --max-pause=1ms
expect_same "... and stays whole" "300 300 0" "$(count "bare WHERE v > 0")"
longer=$(sed -n 's/.*with a larger --max-pause, such as \([0-9]*s\).*/\1/p' "$LS_WORK/ctl.err")
expect "the advised pause is enough" repairs 0 t.bare --from node3 --max-pause="$longer"
expect_same "... for all rows" "300 300 300" "$(count "bare WHERE v < 0")"

# More than a socket buffers, so that the server hangs up while the row is being sent.
must alone 1 "UPDATE t.big SET v = REPEAT('x', 8000000)"
must sql 3 "SET GLOBAL max_allowed_packet = 1048576"
expect "a row is too large for a node" repairs 1 t.big --from node1
expect_same "... so no node gets it" "8000000 0 0" "$(on_all "SELECT LENGTH(v) FROM t.big")"
expect "... and the setting is named" ctl_said "node3: .*Raise that node's max_allowed_packet to twice the size"
must sql 3 "SET GLOBAL max_allowed_packet = 16000000"
expect "twice its size is enough" repairs 0 t.big --from node1

must spell 3 zzzzzzzzz
must repair_stops_before '^BINLOG' 1 t.letters
must spell 2 zzzzzzzzz
expect "a majority that changes after the plan stops it" repair_ends 1
expect "... with the advice to repeat it" ctl_said 'the majority has changed .*\. Repeat it\.'
expect "a node with a setting that changes other rows" eval 'sql 2 "SET GLOBAL slave_exec_mode = IDEMPOTENT" && repairs 4 t.letters'
expect "... is told its default" eval 'ctl_said "Set it to its default" && sql 2 "SET GLOBAL slave_exec_mode = DEFAULT"'
expect "a file that cannot be written" ctl_exits 3 1 repair t.letters --yes --max-pause=30s --save "$LS_WORK/none/saved.sql"
expect "... asks for another" ctl_said 'Name another file with --save'
expect "the repetition" repairs 0 t.letters
expect_same "... follows the new majority" "zzzzzzzzz zzzzzzzzz zzzzzzzzz" "$(letters)"

must sql 1 "USE t; CREATE TABLE half (id INT PRIMARY KEY, v INT) SELECT seq AS id, 0 AS v FROM seq_1_to_1100"
must tables_equal "1 2 3" t.half
must alone 3 "UPDATE t.half SET v = 1"
must repair_stops_before repair_rows_ 1 t.half --from node3
must repair_ends 137 KILL
must ctl_exits 1 1 verify t.half --max-pause=30s
expect "the vote does not finish what was begun from another node" eventually eval 'repairs 4 t.half && ctl_said "has not finished"'
expect "naming another node gives a warning" eval 'repairs 0 t.half --from node1 --dry-run && ctl_said "may have a mix"'
expect "the advised command" follows 0 "To finish it, run"
expect_same "... gives all nodes the rows of the first source" "1100 1100 1100" "$(count "half WHERE v")"

say "  accounts"
less="less@'%', less@localhost"
must sql 1 "USE t; CREATE TABLE two (id INT PRIMARY KEY, v INT) SELECT seq AS id, 0 AS v FROM seq_1_to_10001;
    CREATE USER less@'%'$IDENTIFIED, less@localhost$IDENTIFIED; GRANT ALL ON t.two TO $less;
    GRANT RELOAD, PROCESS, DROP, BINLOG ADMIN, BINLOG REPLAY, REPLICATION SLAVE ON *.* TO $less"
must tables_equal "1 2 3" t.two
must alone 3 "UPDATE t.two SET v = 1 WHERE id = 1"
expect "one without SUPER is told to use another" eval 'repairs 3 t.two --user=less && ctl_said "lacks SUPER on node1. Use .* all privileges"'
must sql 1 "GRANT SUPER ON *.* TO $less"
must tables_equal "1 2 3" t.half
must repair_stops_before '> 10000\)$' 1 t.two --user=less
for i in 1 2 3; do must alone "$i" "REVOKE SELECT ON t.two FROM $less; GRANT SELECT (id) ON t.two TO $less"; done
expect "a table that was read only in part is refused" eval 'repair_ends 4 && ctl_said "not all of it could be compared"'
expect "the advised command, with all privileges" follows 0 "To repair it, run"
expect_same "... repairs it" "0 0 0" "$(count "two WHERE v")"
must sql 1 "DROP USER $less"
must alone 2 "CREATE USER stray@localhost$IDENTIFIED"
must repair_stops_before repair_rows_ 1 mysql.global_priv --from node1
must sql 2 "KILL USER app"
expect "a server that has not reloaded its accounts is no success" repair_ends 3
must sql 2 "SHOW GRANTS FOR stray@localhost" >/dev/null
must sql 2 "$(sed -n 's/.*Run \(FLUSH.*\) on the repaired nodes: node2.*/\1/p' "$LS_WORK/ctl.err")"
expect "the advised statement removes the account" refused 1141 2 "SHOW GRANTS FOR stray@localhost"
must sql 1 "SET GLOBAL max_join_size = 10"
expect "a low max_join_size leaves no node out" repairs 0 t.half
must sql 1 "SET GLOBAL max_join_size = DEFAULT"

say "  a table that needs a rebuild"
must alone 3 "UPDATE t.doc SET FTS_DOC_ID = 5, v = 'new'"
expect "it is refused before any change" repairs 4 t.doc --from node3
expect "... and the rebuild is named" ctl_said '^Rebuild node1, node2: .* wsrep_sst_donor=node3\.'
expect "... with a warning" ctl_said 'first dump the tables and rows that only it has'
donor=$(grep -o 'wsrep_sst_donor=[a-z0-9]*' "$LS_WORK/ctl.out")
for i in 2 1; do must node_stop "$i" && must node_wipe "$i" && must node_start "$i" "--$donor"; done
expect_same "that rebuild gives all nodes the right rows" "new new new" "$(on_all "SELECT v FROM t.doc")"
expect "... and nothing is left to repair" repairs 0
