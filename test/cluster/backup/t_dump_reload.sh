# A node's dump of all databases brings data and accounts back on all nodes, and leaves the cluster's own tables alone.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
[ "${PATCHES:-}" != no ] || test_skip "a node without patches refuses the mysql schema"
test_begin
must with_plugin
must cluster_start 2
must sql 1 "CREATE DATABASE shop; USE shop; CREATE SEQUENCE s; CREATE TABLE item (id BIGINT PRIMARY KEY DEFAULT NEXTVAL(s)) PARTITION BY HASH (id);
    INSERT INTO item VALUES (); CREATE USER clerk@localhost$IDENTIFIED; GRANT SELECT ON item TO clerk@localhost"
must mariadb-dump --no-defaults --user=root --socket="$(node_dir 1)/sock" --all-databases --add-drop-database --flush-privileges >"$LS_WORK/all.sql"
must sql 1 "DROP DATABASE shop; DROP USER clerk@localhost; INSERT INTO mysql.wsrep_allowlist VALUES ('127.0.0.1')"

expect "the dump loads" client 1 <"$LS_WORK/all.sql"
expect_same "the cluster keeps its own rows" 127.0.0.1 "$(sql 2 "SELECT * FROM mysql.wsrep_allowlist")"
expect_same "the account reads its table on the other node" 1 "$(client 2 --user=clerk -Ne "SELECT * FROM shop.item")"
expect "the nodes are equal" tables_equal "1 2" shop.item mysql.global_priv mysql.tables_priv mysql.proc mysql.help_topic
