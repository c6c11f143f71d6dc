# shellcheck shell=bash
# A difference is found in each kind of object, outlasts restarts, and keeps its node from being a donor.
# shellcheck source=test/cluster/lib/digests.sh
. "$(dirname "$0")/lib/digests.sh"
other_engines keep
test_begin
must with_plugin
must cluster_start 3
must sql 1 "CREATE DATABASE d; CREATE TABLE d.t (id INT PRIMARY KEY, p INT, KEY (p)); CREATE USER u@localhost; CREATE ROLE r; CREATE ROLE boss"

# differs OBJECT LOCAL REPLICATED: LOCAL runs on node2 only, and then REPLICATED succeeds on all nodes.
differs() {
    must alone 2 "SET NAMES utf8mb4; USE d; $2"
    must sql 1 "SET NAMES ${NAMES:-utf8mb4}; USE d; $3"
    expect_same "$1: $2" "$1 on node2" "$(verdict 3)"
    must sql 3 "SET GLOBAL wsrep_provider_options = 'ddl.dismiss=$(status 3 wsrep_last_committed)'"
}
differs "table d.engine" "CREATE TABLE engine (id INT PRIMARY KEY) ENGINE=MyISAM" "CREATE TABLE IF NOT EXISTS engine (id INT PRIMARY KEY)"
differs "table d.t" "ALTER TABLE t ADD FOREIGN KEY (p) REFERENCES t (id)" "CREATE INDEX i ON t (id, p)"
differs "table d.s" "CREATE SEQUENCE s INCREMENT BY 0 MAXVALUE 99" "CREATE SEQUENCE IF NOT EXISTS s INCREMENT BY 0"
differs "table d.v" "ALTER TABLE t ADD stray INT" "CREATE VIEW v AS SELECT * FROM t"
differs "triggers of d.t" "CREATE TRIGGER stray BEFORE DELETE ON t FOR EACH ROW DO 1" "CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW DO 1"
differs "database d" "ALTER DATABASE d COMMENT 'stray'" "ALTER DATABASE COLLATE latin1_bin"
differs "routine d.p" "CREATE PROCEDURE p() DO 2" "CREATE PROCEDURE IF NOT EXISTS p() DO 1"
NAMES=latin1 differs "account ü@%" "CREATE USER ü ACCOUNT LOCK" $'CREATE USER IF NOT EXISTS \xfc'
differs "event d.e" "CREATE EVENT e ON SCHEDULE AT '2037-01-01' DO DO 2" "CREATE EVENT IF NOT EXISTS e ON SCHEDULE AT '2037-01-01' DO DO 1"
differs "server s" "CREATE SERVER s FOREIGN DATA WRAPPER mysql OPTIONS (HOST 'a')" \
    "CREATE SERVER IF NOT EXISTS s FOREIGN DATA WRAPPER mysql OPTIONS (HOST 'b')"
differs "account r@%" "GRANT SELECT ON d.t TO r" "GRANT INSERT ON d.* TO r"
n=0
for stray in "GRANT PROCESS ON *.* TO @" "SET PASSWORD FOR @ = PASSWORD('x')" "ALTER USER @ ACCOUNT LOCK" "ALTER USER @ PASSWORD EXPIRE" \
    "ALTER USER @ REQUIRE SSL" "GRANT SELECT (id) ON t TO @" "GRANT EXECUTE ON PROCEDURE p TO @" "GRANT boss TO @" \
    "GRANT PROXY ON u@localhost TO @"; do
    n=$((n + 1))
    must sql 1 "CREATE USER u$n@localhost"
    differs "account u$n@localhost" "${stray/ @/ u$n@localhost}" "GRANT INSERT ON d.* TO u@localhost, 'u$n'@'LOCALHOST'"
done

# The server grants a routine's creator the privileges that it lacks, and a GRANT follows for the other nodes.
must sql 1 "CREATE USER maker@localhost$IDENTIFIED; GRANT CREATE ROUTINE ON d.* TO maker@localhost"
expect_same "a new account is equal" none "$(verdict 1)"
must client 2 --user=maker d -e "CREATE PROCEDURE made() DO 1"
expect_same "  also when it has created a procedure" none "$(verdict 1)"
must sql 1 "DROP USER maker@localhost"

must alone 1 "CREATE TABLE d.kept (stray INT)"
must sql 2 "CREATE TABLE IF NOT EXISTS d.kept (id INT PRIMARY KEY)"
must all_show "table d.kept on node1"
for node in 1 2 3; do must wait_until 20 test -s "$(node_dir $node)/data/lockstep-differences.dat"; done
for node in 3 2 1; do must node_stop $node; done
must node_start 1 --wsrep-new-cluster
expect "the report outlasts a restart of all nodes" all_show "table d.kept on node1" 1
for node in 2 3; do must node_start $node; done
expect "  on each of them" all_show "table d.kept on node1"

rebuild() {
    node_stop "$1" && rm "$(node_dir "$1")"/data/{grastate.dat,lockstep-differences.dat} && log_mark "$1" && node_start "$1"
}
must rebuild 3
expect "a joiner avoids that node as its donor" log_adds 3 "requested state transfer from .* Selected .*node2"
expect "  and learns of the difference" all_show "table d.kept on node1"
must rebuild 1
expect "the rebuild of that node ends the report" all_show none
expect "  and removes the file" wait_until 20 test ! -e "$(node_dir 2)/data/lockstep-differences.dat"

must node_stop 3
must alone 2 "CREATE TABLE d.two (stray INT)"
must sql 1 "CREATE TABLE IF NOT EXISTS d.two (id INT PRIMARY KEY)"
expect "without a majority both nodes are named" all_show "table d.two on node1; table d.two on node2" 1 2
must node_start 3
expect "  until a third returns" all_show "table d.two on node2"
