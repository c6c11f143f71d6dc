# Where the mysql schema cannot be loaded on all nodes, the restore of `mariadb-dump --all-databases` stops before it touches the
# accounts, and both ways that its error names work.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
test_begin
must with_plugin
must cluster_start 2
cause="lacks the patches"
if [ "${PATCHES:-}" != no ]; then
    cause="other_engines is keep"
    must ctl_exits 0 1 set cluster.other_engines=keep
fi
must sql 1 "CREATE DATABASE t; CREATE TABLE t.a (id INT PRIMARY KEY); INSERT INTO t.a VALUES (1), (2); CREATE VIEW t.v AS SELECT * FROM t.a;
    CREATE DATABASE first; CREATE TABLE first.a LIKE t.a; INSERT INTO first.a VALUES (3);
    CREATE USER u@localhost$IDENTIFIED; GRANT SELECT (id) ON t.a TO u@localhost"
dump() { mariadb-dump --no-defaults --user=root --single-transaction --routines --events --socket="$(node_dir 1)/sock" "${@:2}" >"$LS_WORK/$1"; }
must dump all.sql --all-databases
must dump terse.sql --all-databases --skip-comments --add-drop-database
must dump data.sql --all-databases --ignore-database=mysql
accounts() { sql "$1" "SET wsrep_sync_wait = 1; SELECT * FROM mysql.global_priv ORDER BY 1, 2; SELECT column_name FROM mysql.columns_priv"; }
before=$(accounts 2)
stops() { ! client 1 "${@:2}" <"$LS_WORK/$1" 2>"$LS_WORK/answer" && grep -q "^ERROR 1180 .*mysql schema.*$cause" "$LS_WORK/answer"; }
is_restored() { values_are '=' "1 2 3" "$(sql 2 "SET wsrep_sync_wait = 1; SELECT * FROM t.v; SELECT * FROM first.a" | paste -sd ' ')"; }

for file in all.sql terse.sql; do
    must sql 1 "DROP DATABASE t; DROP DATABASE first"
    expect "the restore of $file stops" stops $file
    expect_same "  and both nodes have their accounts" "$before$before" "$(accounts 1)$(accounts 2)"
    filter=$(grep -o "awk '.*'" "$LS_WORK/answer")
    expect "  the filter in the error works" eval "$filter '$LS_WORK/$file' | client 1"
    expect "  and restores the databases" is_restored
done
must sql 1 "DROP DATABASE t; DROP DATABASE first"
expect "so does a dump with --ignore-database=mysql" eval "client 1 <'$LS_WORK/data.sql'"
expect "  for both nodes" is_restored
expect "the nodes are equal" ctl_exits 0 1 verify
expect "a table of one's own in that schema can be dropped" sql 1 "CREATE TABLE mysql.own (id INT); DROP TABLE mysql.own"
expect "the schema itself cannot" grep -q "^ERROR 1180" <<<"$(sql 1 "DROP DATABASE mysql" 2>&1)"
