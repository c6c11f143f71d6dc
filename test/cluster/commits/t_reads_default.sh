# At the settings of init, a read sees each earlier commit, also under LOCK TABLES and on a connection that a pool has reset.
# Monitoring and a dump do not wait for the other nodes, and a schema's owner can create a trigger.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
[ "${PATCHES:-}" != no ] || test_skip "init leaves wsrep_sync_wait off on a node without patches"
profile_without password "its client logs in without one"
profile_without binlog "a trigger needs SUPER with log_bin"
node_options repl.causal_read_timeout=PT15S
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE gate (id SERIAL); CREATE TABLE own (id SERIAL); CREATE TABLE r (id INT PRIMARY KEY, v INT);
    INSERT INTO r VALUES (1, 0); CREATE VIEW w AS SELECT v FROM r; CREATE FUNCTION f() RETURNS INT READS SQL DATA RETURN (SELECT v FROM r);
    CREATE TABLE orders (id SERIAL); CREATE TABLE stays (id INT, a DATE, b DATE, PERIOD FOR p (a, b), PRIMARY KEY (id, p WITHOUT OVERLAPS));
    INSERT INTO stays VALUES (0, '2020-01-01', '2020-01-02'); CREATE TRIGGER books AFTER INSERT ON orders FOR EACH ROW UPDATE stays SET id = NEW.id;
    CREATE SEQUENCE s NOCACHE; CREATE TABLE numbered (id BIGINT PRIMARY KEY DEFAULT NEXTVAL(s)); CREATE TABLE rated (id SERIAL);
    CREATE USER owner@localhost; GRANT ALL ON t.* TO owner@localhost"
must client 1 --delimiter=// t -e "CREATE VIEW sys.of_user AS SELECT v FROM t.r// CREATE PROCEDURE keep(n INT) SET @v = n//
    CREATE TRIGGER rates AFTER INSERT ON rated FOR EACH ROW SELECT v INTO @rate FROM r//
    CREATE FUNCTION selects() RETURNS INT BEGIN SELECT v INTO @rate FROM r; RETURN @rate; END//
    CREATE PROCEDURE branch() BEGIN SET @v = 0; WHILE @v < (SELECT v FROM r) DO SET @v = @v + 1; END WHILE; END"
must tables_equal "1 2" t.r
expect_silent "reads wait where they must, and nowhere else" \
    timeout 200 python3 "$LS_ROOT/test/cluster/commits/causal_reads.py" "$(node_dir 1)/sock" "$(node_dir 2)/sock"

later_times() {
    client 1 --delimiter=// --skip-column-names t -e "SET @a = NOW(6); DO SLEEP(0.01); SET @b = NOW(6); DO SLEEP(0.01);
        EXECUTE IMMEDIATE 'SET @c = NOW(6)'; DO SLEEP(0.01); SELECT @a < @b, @b < @c, @c < NOW(6) FROM r;
        SET timestamp = 1000; DO 0; SELECT UNIX_TIMESTAMP()//" | xargs
}
expect_same "each statement of a query has its own time, unless the session has set one" "1 1 1 1000" "$(later_times)"

expect "an owner creates a trigger and a function" client 1 --user owner t \
    -e "CREATE TRIGGER b BEFORE INSERT ON own FOR EACH ROW SET @n = 1; CREATE FUNCTION g() RETURNS INT RETURN 1"
expect_same "on all nodes" 1 "$(sql 2 "SELECT t.g() FROM information_schema.TRIGGERS WHERE TRIGGER_NAME = 'b'")"

# dumps_all OPTION...: the dump on node2 has each row that node1 had committed before it began.
dumps_all() {
    local key=last$((++dumps))
    sql 1 "INSERT INTO t.k VALUES ('$key')" &&
        in_space 2 mariadb-dump --no-defaults --user root --socket "$(node_dir 2)/sock" "$@" t >"$LS_WORK/dump" && grep -q "'$key'" "$LS_WORK/dump"
}
dumps=0
must keys_table 1 t.k
load_start a 1 t.k
for option in --opt --opt --opt --lock-all-tables --single-transaction; do
    expect "mariadb-dump $option works beside another node's writes" dumps_all $option
done
load_stop a

must node_kill 1
must wait_until 60 not_primary 2
expect_same "without quorum, monitoring gets its answers" 1 "$(sql 2 "SELECT COUNT(*) > 0 FROM information_schema.GLOBAL_STATUS")"
expect "and a read of a table gets none" refused 1047 2 "SELECT v FROM t.r"
