# shellcheck shell=bash
# Beside patched members, one with server.patches=no is only a note, and applies what they send or has it refused. With
# cluster.transparent it refuses only what needs a hook, so a cluster of such nodes keeps its writer.
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/server/lacking.sh
. "$(dirname "$0")/server/lacking.sh"
node_options "ddl.build_min_size=0"
without_switch
test_begin
must with_plugin
must cluster_prepare 3
unpatched() { LOCKSTEP_SERVER_PATCHES=no "$@" --log-bin=bin --log-slave-updates; }
must node_start 1 --wsrep-new-cluster
must node_start 2
must unpatched node_start 3 --log-bin=bin --log-slave-updates
must keys_table 1 t.k

expect "the mode is a note" eventually problem_is server-mode note 3
expect "  in a healthy cluster" eventually ctl_exits 0 1 status --json
expect "  that shows each mode" ctl_json "[n['server_mode'] for n in j['nodes']] == ['patched', 'patched', 'unpatched']"
must client 1 <"$LS_ROOT/plugin/status/views.sql"
expect_same "so does the view" "patched patched unpatched" "$(sql 2 "SELECT server_mode FROM lockstep.members ORDER BY name" | xargs)"
must health_start 3
health_get 3 /health >"$LS_WORK/ctl.out"
expect "and the health endpoint" ctl_json "j['server_mode'] == 'unpatched' and j['server_missing'] == ''"
ctl 1 doctor --json >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err"
expect "doctor has a note" ctl_json "[(f['severity'], f['nodes']) for f in j['findings'] if f['check'] == 'server-features'] == [('note', ['node3'])]"
expect "the switch is refused" eval 'ctl_exits 3 1 set cluster.transparent=yes && ctl_said "the server of node3 lacks"'

must sql 1 "CREATE TABLE t.m (n INT); INSERT INTO t.m SELECT seq FROM t.seq_1_to_1000"
expect "it applies a completed ALTER TABLE, and one that is built ahead" sql 1 "ALTER TABLE t.m ADD id SERIAL; ALTER TABLE t.m ADD KEY (n)"
expect "and a table that only innodb_strict_mode=OFF accepts" sql 1 "SET innodb_strict_mode = OFF;
    CREATE TABLE t.lax (id INT PRIMARY KEY) ROW_FORMAT=FIXED"
must sql 1 "INSERT INTO t.m (n) VALUES (1)"
for i in 1 3; do
    expect "DDL of node$i that fails on all nodes fails for its client" refused 1062 $i "ALTER TABLE t.m ADD UNIQUE (n)"
    expect "  as does DDL on what exists" refused 1050 $i "CREATE TABLE t.m (n INT)"
    expect "  or does not" refused 1051 $i "DROP TABLE t.none"
    expect "  and no node leaves" eventually all_synced 1 2 3
done
expect "  or is suspected" eventually ctl_exits 0 1 status
must sql 1 "SET GLOBAL log_bin_trust_function_creators = ON"
must sql 3 "SET GLOBAL log_bin_trust_function_creators = OFF"
knows_distrust() { grep -q trusted-functions <<<"$(sql 1 "SHOW STATUS LIKE 'lockstep%'")"; }
must wait_until 30 knows_distrust
writing="FUNCTION t.f() RETURNS INT MODIFIES SQL DATA RETURN 1"
expect "a function that its binary log would refuse is refused" eventually fails_for "server of node3 cannot .*apply a function" 1 "CREATE OR REPLACE $writing"
expect "  unless it is declared harmless" sql 1 "CREATE FUNCTION t.g() RETURNS INT NO SQL RETURN 1"
must sql 3 "SET GLOBAL log_bin_trust_function_creators = ON"
expect "  or that node trusts it" eventually sql 1 "CREATE OR REPLACE $writing"
must all_synced 1 2 3
expect "the nodes are equal" tables_equal "1 2 3" t.m t.lax

must node_stop 3
must transparent_set yes 1 2
must sql 1 "CREATE SEQUENCE t.s NOCACHE; CREATE SEQUENCE t.cached INCREMENT BY 0; CREATE TABLE t.drawn (id SERIAL, n BIGINT);
    CREATE TABLE t.days (id INT AUTO_INCREMENT, day INT, PRIMARY KEY (id, day)); INSERT INTO t.days (day) VALUES (1);
    CREATE EVENT t.e ON SCHEDULE EVERY 1 DAY DO SELECT 1"
must unpatched node_start 3
expect "with the switch on, status warns of it" eventually problem_is transparent-limited warning 3
expect "it takes writes" sql 3 "INSERT INTO t.k VALUES ('taken'); CREATE TABLE t.plain (id SERIAL); UPDATE t.days SET day = 2"
expect "and converts a new table" sql 3 "CREATE TABLE t.own (id INT PRIMARY KEY) ENGINE=MyISAM; INSERT INTO t.own VALUES (1)"
expect "  whose rows reach the other nodes" tables_equal "1 3" t.own
expect "but gives no InnoDB table another engine" fails_for "cannot convert a table.*ENGINE=InnoDB" 3 "ALTER TABLE t.plain ENGINE=Aria"
expect "nor takes an event that would run twice" fails_for "cannot share an event" 3 "ALTER EVENT t.e ENABLE"
expect "nor an id that another node can generate too" fails_for "node[12] can generate the same ids" 3 "INSERT INTO t.days (day) VALUES (3)"
no_values="lacks a patch to reserve the values of a sequence"
for s in t.s t.cached; do
    for statement in "SELECT NEXTVAL($s)" "INSERT INTO t.drawn (n) VALUES (NEXTVAL($s))" "CREATE TABLE t.copy (id SERIAL) SELECT NEXTVAL($s) n" \
        "SELECT SETVAL($s, 1000000)"; do
        expect "nor $statement" fails_for "$no_values" 3 "$statement"
        expect_same "  which leaves no value to draw" 5 \
            "$(for _ in {1..5}; do echo "SELECT NEXTVAL($s);"; done | client 3 --force 2>&1 | grep -c "^ERROR.*$no_values")"
    done
done
expect "a transaction that goes on after that cannot commit" fails_for "$no_values" 3 \
    "BEGIN; SELECT NEXTVAL(t.cached); INSERT INTO t.drawn (n) VALUES (NEXTVAL(t.cached)); COMMIT"
expect "another stays open" fails_for "$no_values" 3 "BEGIN; SELECT NEXTVAL(t.cached); DO SLEEP(2); ROLLBACK"
expect "  and its cache is dropped when it ends" eventually fails_for "$no_values" 3 "SELECT NEXTVAL(t.cached)"
draw() {
    for _ in {1..150}; do echo "INSERT INTO t.drawn (n) VALUES (NEXTVAL(t.s)); INSERT INTO t.drawn (n) VALUES (-NEXTVAL(t.cached));"; done |
        client "$1" --force >/dev/null 2>&1
}
drawers=()
for i in 1 3 3; do
    draw $i &
    drawers+=($!)
done
wait "${drawers[@]}"
expect_same "only the values that node1 has reserved are stored" "300 300" \
    "$(sql 3 "SET wsrep_sync_wait = 1; SELECT COUNT(*), COUNT(DISTINCT n) FROM t.drawn" | xargs)"

for i in 1 2; do must node_stop $i && must unpatched node_start $i; done
has_writer() { [[ $(status 1 lockstep_writer_name) = node[123] ]] && sql "$(status 1 lockstep_writer_name | tr -dc 0-9)" "$1"; }
expect "a cluster without any patch has a writer" eventually has_writer "INSERT IGNORE INTO t.k VALUES ('writer')"
expect "  and its nodes count in steps, so their ids differ" eventually sql 3 "INSERT INTO t.days (day) VALUES (4)"
must transparent_set no 1 2 3
expect "the advice to turn the switch off makes it healthy" eventually ctl_exits 0 1 status
expect "  and a sequence can be used" sql 3 "INSERT INTO t.drawn (n) VALUES (NEXTVAL(t.cached))"
expect "  and an event can be made anew" sql 3 "DROP EVENT t.e; CREATE EVENT t.e ON SCHEDULE EVERY 1 DAY DO SELECT 1"
expect "the nodes are equal" tables_equal "1 2 3" t.k t.days t.drawn
