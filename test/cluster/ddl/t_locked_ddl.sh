# DDL in a session that holds LOCK TABLES. The same server without replication (wsrep_on=OFF) is the reference:
# what it accepts succeeds on all nodes, and what it refuses changes none.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 2

schema() {
    echo "DROP DATABASE IF EXISTS $1; CREATE DATABASE $1; USE $1; CREATE TABLE t (i INT PRIMARY KEY, k INT, KEY k (k));
        CREATE TABLE u (j INT PRIMARY KEY, k INT, KEY k (k)); INSERT INTO u VALUES (1, 1); CREATE SEQUENCE s NOCACHE ENGINE=InnoDB;
        CREATE VIEW v AS SELECT 1; CREATE TRIGGER g BEFORE INSERT ON u FOR EACH ROW SET @a = 1"
}
contents() {
    sql "$1" "SET wsrep_sync_wait = 15;
        SELECT table_name, column_name, column_key FROM information_schema.columns WHERE table_schema = 'd' ORDER BY 1, 2;
        SELECT trigger_name FROM information_schema.triggers WHERE trigger_schema = 'd' ORDER BY 1;
        SELECT server_name FROM mysql.servers; SELECT name FROM mysql.plugin; SELECT * FROM d.u" 2>&1
}
# outcome NODE STATEMENTS: the number of the first error, or ok.
outcome() {
    local said
    said=$(sql "$@" 2>&1)
    if [[ $said =~ ERROR\ ([0-9]+) ]]; then echo "${BASH_REMATCH[1]}"; else echo ok; fi
}
plain() { outcome 2 "SET wsrep_on = OFF; USE plain; LOCK TABLES $1; $2"; }
reset() {
    must sql 1 "$(schema d)"
    must sql 2 "SET wsrep_on = OFF; $(schema plain)"
    replicated=$(status 1 wsrep_replicated)
}

accepted() { # LOCKS STATEMENT
    local there here
    there=$(plain "$1" "$2")
    here=$(outcome 1 "USE d; LOCK TABLES $1; $2")
    expect_same "accepted with $1: $2" "ok ok $(contents 1)" "$there $here $(contents 2)"
    reset
}
rejected() { # LOCKS STATEMENT [ERROR that a server gives only while it replicates]
    local there here now
    there=$(plain "$1" "$2")
    here=$(outcome 1 "USE d; LOCK TABLES $1; $2")
    now=$(status 1 wsrep_replicated)
    expect_same "the same error as without replication, with $1: $2" "${3:-$there}" "$here"
    expect_same "  and equal nodes" "$(contents 1)" "$(contents 2)"
    [ "$now" = "$replicated" ] || [ "$here" = ok ] ||
        expect "  node2 skips it" log_says 2 "Skipping the DDL statement with seqno $(status 1 wsrep_last_committed):"
    replicated=$now
    [ "$here" != ok ] || reset
}

reset
accepted "t WRITE" "CREATE OR REPLACE TABLE t (n INT PRIMARY KEY); INSERT INTO t VALUES (1)"
accepted "t WRITE" "CREATE TABLE IF NOT EXISTS t (n INT)"
accepted "t WRITE" "CREATE OR REPLACE TABLE t (n INT, FOREIGN KEY (n) REFERENCES u (j))"
accepted "t WRITE, u WRITE" "CREATE OR REPLACE TABLE t LIKE u"
accepted "t WRITE, t AS x READ" "ALTER TABLE t DISABLE KEYS"
accepted "t WRITE" "ALTER TABLE t RENAME TO n"
accepted "t WRITE" "ALTER TABLE t ADD FOREIGN KEY (k) REFERENCES u (j)"
accepted "t WRITE" "ALTER TABLE t ADD FOREIGN KEY (k) REFERENCES u (j), COMMENT 'next step, like before'"
accepted "t WRITE" "CREATE DEFINER = user@localhost TRIGGER h BEFORE INSERT ON t FOR EACH ROW SET @a = 1"
accepted "t WRITE" "CREATE TEMPORARY TABLE n (n INT); DROP TABLE n, t"
accepted "u WRITE" "TRUNCATE u; CREATE INDEX n ON u (j, k); DROP TRIGGER g"
accepted "u AS x WRITE" "DROP TRIGGER g; CREATE TRIGGER h BEFORE UPDATE ON u FOR EACH ROW SET @a = 1"
accepted "mysql.servers WRITE" "CREATE SERVER x FOREIGN DATA WRAPPER mysql OPTIONS (HOST 'localhost'); DROP SERVER x"
rejected "t READ" "CREATE OR REPLACE TABLE t (n INT)"
rejected "t READ" "CREATE TABLE IF NOT EXISTS t (n INT)"
rejected "t AS x WRITE" "CREATE OR REPLACE TABLE t (n INT)"
rejected "t WRITE" "CREATE OR REPLACE TABLE t LIKE u"
rejected "t WRITE, u AS x READ" "CREATE OR REPLACE TABLE t LIKE u"
while read -r statement; do
    rejected "t WRITE" "$statement"
done <<'SQL'
CREATE OR REPLACE TABLE u (n INT)
CREATE OR REPLACE TABLE t (n INT DEFAULT NEXTVAL(s))
CREATE TABLE n (n INT)
ALTER TABLE t ALTER k SET DEFAULT NEXTVAL(s)
ALTER TABLE u RENAME TO t
RENAME TABLE t TO n
ALTER TABLE u ADD n INT
CREATE INDEX n ON u (j, k)
DROP INDEX k ON u
TRUNCATE u
DROP TABLE u
DROP TABLE t, u
DROP TRIGGER g
CREATE TRIGGER h BEFORE UPDATE ON u FOR EACH ROW SET @a = 1
DROP SEQUENCE s
CREATE VIEW w AS SELECT 1
ALTER VIEW v AS SELECT 2
DROP VIEW v
DROP VIEW IF EXISTS nothing
CREATE DATABASE IF NOT EXISTS d
ALTER DATABASE d COMMENT 'x'
CREATE PROCEDURE p() SELECT 1
DROP PROCEDURE IF EXISTS p
DROP FUNCTION IF EXISTS f
CREATE EVENT e ON SCHEDULE EVERY 1 DAY DO SELECT 1
DROP EVENT IF EXISTS e
CREATE USER x
DROP USER IF EXISTS x
CREATE ROLE r
GRANT SELECT ON d.* TO app
SET PASSWORD FOR app = ''
SET DEFAULT ROLE NONE FOR app
CREATE SERVER x FOREIGN DATA WRAPPER mysql OPTIONS (HOST 'localhost')
INSTALL SONAME 'ha_blackhole'
SQL
while read -r statement; do
    rejected "u READ" "$statement"
done <<'SQL'
ALTER TABLE u ADD n INT
CREATE INDEX n ON u (j, k)
TRUNCATE u
DROP TABLE u
DROP TRIGGER g
CREATE TRIGGER h BEFORE UPDATE ON u FOR EACH ROW SET @a = 1
SQL
# The server refuses this one before it calls the provider.
rejected "t WRITE" "ALTER SEQUENCE s INCREMENT 2"
rejected "u AS x WRITE" "ALTER TABLE u ADD n INT"
rejected "u AS x WRITE" "TRUNCATE u"
rejected "u AS x WRITE" "DROP INDEX k ON u"
expect "both nodes are still in the cluster" cluster_has_size 1 2
