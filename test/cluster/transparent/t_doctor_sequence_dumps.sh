# shellcheck shell=bash disable=SC2016 # backticks are doctor's
# doctor warns that a default dump of a sequence fails without patches. With its advice the dump works, and loads again.
# shellcheck source=test/cluster/lib/doctor.sh
. "$(dirname "$0")/lib/doctor.sh"
profile_without schema "it has sequences"
node_options server.patches=no
test_begin
must with_plugin
must cluster_start 2
consult() { examine_files 1; }
# shellcheck disable=SC2120 # expect passes the arguments
dump() { in_space 1 mariadb-dump --defaults-file="$(node_dir 1)/my.cnf" --user app --socket "$(node_dir 1)/sock" "$@" shop >"$LS_WORK/shop.sql"; }
draws() { sql "$1" "SET wsrep_sync_wait = 15; INSERT INTO $2.item () VALUES (), (); SELECT COUNT(DISTINCT id) FROM $2.item"; }
loads() { sql 2 "CREATE DATABASE $1" && client 2 "$1" <"$LS_WORK/shop.sql"; }

must consult
expect "without a sequence there is no finding" no_finding sequence-dumps
must sql 1 "CREATE DATABASE shop; USE shop; CREATE SEQUENCE s INCREMENT BY 0; CREATE TABLE item (id BIGINT PRIMARY KEY DEFAULT NEXTVAL(s))"
must draws 1 shop >/dev/null
expect "a default dump fails" grep -q 1235 <<<"$(dump 2>&1)"
advised sequence-dumps "The database shop has a sequence" '`--single-transaction`'
expect "as a warning" finding sequence-dumps warning "" "fails there with error 1235"
expect "the options work" dump --single-transaction
expect "and the dump loads" loads copy
expect_same "with its rows, and ids that go on" 4 "$(draws 1 copy)"

advised sequence-dumps "" '`single-transaction` into the group `[mariadb-dump]`'
printf '%s\n' "[mariadb-dump]" single-transaction >>"$(node_dir 1)/my.cnf"
cured
must draws 1 shop >/dev/null
expect "with the option file, a plain dump works" dump
must sql 1 "DROP DATABASE shop"
expect "and loads" loads shop
expect_same "with its rows, and ids that go on" 6 "$(draws 1 shop)"
