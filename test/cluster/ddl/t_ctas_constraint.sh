# shellcheck shell=bash
# Two statements on two nodes give the same name to a foreign key, and one is a CREATE TABLE ... SELECT that is still running. That
# one fails, and no node leaves.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 3
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE p1 (id INT PRIMARY KEY) SELECT 1 id; CREATE TABLE p2 (id INT PRIMARY KEY) SELECT 1 id;
    CREATE TABLE k (id INT AUTO_INCREMENT PRIMARY KEY)"
must tables_equal "1 2 3" t.p1 t.p2
is_selecting() { [ -n "$(sql 1 "SELECT 1 FROM information_schema.PROCESSLIST WHERE STATE = 'User sleep'")" ]; }

round=0
for filling in "SELECT id FROM p2" ""; do
    name=fk$((++round))
    sql_within 60 1 "USE t; SET wsrep_retry_autocommit = 0;
        CREATE TABLE slow$round (id INT PRIMARY KEY, CONSTRAINT $name FOREIGN KEY (id) REFERENCES p1 (id))
        SELECT id FROM p1 WHERE SLEEP(3 + 0 * id) = 0" >"$LS_WORK/answer" 2>&1 &
    writer=$!
    must wait_until 20 is_selecting
    expect "CREATE TABLE ${filling:+... SELECT }takes the name first" sql 2 "USE t;
        CREATE TABLE fast$round (id INT PRIMARY KEY, CONSTRAINT $name FOREIGN KEY (id) REFERENCES p2 (id)) $filling"
    wait "$writer"
    expect "  the running statement gets a deadlock error" grep -q "^ERROR 1213" "$LS_WORK/answer"
    must sql 1 "INSERT INTO t.k VALUES ()"
    expect "  all nodes stay, and have the first table" tables_equal "1 2 3" t.k t.fast$round
    for i in 1 2 3; do expect "  node$i lacks the other" refused 1146 $i "SELECT 1 FROM t.slow$round"; done
done
