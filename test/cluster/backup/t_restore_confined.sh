# No storage engine of a restore connects to another server, and DDL on its tables still ends as in the cluster.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
test_begin
must cluster_start 1
must node_prepare 3 # the other server
node_launch 3 --wsrep-on=OFF --wsrep-provider=none --require-secure-transport=OFF
must wait_until 60 eval "sql 3 'DO 1' 2>/dev/null"
must sql 3 "CREATE DATABASE t; CREATE TABLE t.a (id INT PRIMARY KEY);
    CREATE USER link@'127.0.0.1' IDENTIFIED BY 'x'; GRANT ALL ON t.* TO link@'127.0.0.1'"
remote="CONNECTION='mysql://link:x@127.0.0.1:$(node_port 3)/t/a'"
link="(id INT PRIMARY KEY) ENGINE=FEDERATED"
definitions() { sql "$1" "USE t; SHOW TABLES; SHOW CREATE TABLE old; SHOW CREATE TABLE parts; SHOW CREATE TABLE renamed"; }

must sql 1 "CREATE DATABASE t; USE t; INSTALL SONAME 'ha_federatedx'; CREATE TABLE old $link $remote; CREATE TABLE local (id SERIAL)"
must backs_up 0 1
must sql 1 "USE t; TRUNCATE old; CREATE TABLE new $link $remote; RENAME TABLE new TO renamed; CREATE TABLE gone $link $remote;
    CREATE TABLE parts $link PARTITION BY LIST (id) (PARTITION p VALUES IN (1, 2) $remote); ALTER TABLE parts TRUNCATE PARTITION p"
must refused 1434 1 "CREATE TABLE t.typo $link ${remote/\/t\/a//t/none}"
must refused 1051 1 "DROP TABLE t.gone, t.none"
must sql 1 "FLUSH TABLES; INSTALL SONAME 'ha_blackhole'; UNINSTALL SONAME 'ha_blackhole'; TRUNCATE t.renamed"
must sql 1 "INSTALL SONAME 'ha_sphinx'; CREATE TABLE t.search (id BIGINT UNSIGNED NOT NULL, weight INT NOT NULL, query VARCHAR(99) NOT NULL,
    INDEX (query)) ENGINE=SPHINX CONNECTION='sphinx://127.0.0.1:$(node_port 3)/a'"
must sql 1 "INSERT INTO t.local VALUES (); ALTER TABLE t.search FORCE, ALGORITHM=COPY"
must sql 3 "INSERT INTO t.a VALUES (1), (2)"
must archive_all 1

before=$(status 3 Connections)
expect "the restore succeeds" restores_to 0 2 --to latest
expect_same "only this test has connected to the other server" $((before + 1)) "$(status 3 Connections)"
expect_same "which keeps its rows" 2 "$(sql 3 "SELECT COUNT(*) FROM t.a")"
must node_start 2 --wsrep-new-cluster
expect_same "the definitions are the cluster's" "$(definitions 1)" "$(definitions 2)"
expect_same "and the restored tables reach the other server" "2 2 2" \
    "$(sql 2 "USE t; SELECT COUNT(id) FROM old; SELECT COUNT(id) FROM parts; SELECT COUNT(id) FROM renamed" | xargs)"
