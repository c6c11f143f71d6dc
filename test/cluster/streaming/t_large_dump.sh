# shellcheck shell=bash
# A dump has a table above the limit of a write-set. The error says how to go on, and each of its ways loads the dump.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/large.sh"
test_begin
must cluster_start 2
must large_table 1
must large_insert 1 1 8
must sql 1 "CREATE TABLE t.keyless (v TEXT); INSERT INTO t.keyless SELECT v FROM t.w"
sums() { table_sum "$1" t.w && table_sum "$1" t.keyless; }
wanted=$(sums 1)

dump() { mariadb-dump --no-defaults --user=root --socket="$(node_dir 1)/sock" --skip-ssl "$@" --databases t; }
# From MariaDB 11.8 on, a dump makes each table one transaction by default.
if dump --help | grep -q '^no-autocommit *TRUE'; then dump >"$LS_WORK/whole.sql"; else dump --no-autocommit >"$LS_WORK/whole.sql"; fi
must sql 1 "SET GLOBAL wsrep_max_ws_size = 4 * 1024 * 1024"

error=$(client 1 <"$LS_WORK/whole.sql" 2>&1 | grep '^ERROR')
expect "the load fails with the server's error" grep -q '^ERROR 1105 .*Maximum writeset size exceeded' <<<"$error"
statement=$(sed -n 's/.*"\(SET SESSION [^"]*\)".*--init-command.*/\1/p' <<<"$error")
flag=$(sed -n 's/.*make the dump with \(--[a-z-]*\).*/\1/p' <<<"$error")
must is_value "$statement"
must is_value "$flag"
manual=$LS_ROOT/docs/operating/streaming.md
expect "the manual has the same statement" grep -qF -- "--init-command=\"$statement\"" "$manual"
expect "  and the same flag" grep -qF -- "mariadb-dump $flag" "$manual"

expect "with that statement the dump loads" client 1 --init-command="$statement" <"$LS_WORK/whole.sql"
for n in 1 2; do expect_same "  node$n has its rows" "$wanted" "$(sums $n)"; done

dump "$flag" >"$LS_WORK/parts.sql"
must sql 1 "DROP DATABASE t"
expect "a dump with that flag loads as it is" client 1 <"$LS_WORK/parts.sql"
for n in 1 2; do expect_same "  node$n has its rows" "$wanted" "$(sums $n)"; done

names_the_way() { sql 1 "$1" 2>&1 | grep -q '^ERROR 1105 .*or stream it'; }
keys="INSERT INTO t.narrow SELECT seq, seq, seq FROM t.seq_1_to_80000"
must sql 1 "CREATE TABLE t.narrow (id INT PRIMARY KEY, a INT UNIQUE, b INT UNIQUE)"
expect "a transaction whose keys pass the limit gets the same advice" names_the_way "$keys"
expect "  and commits with it" sql 1 "$statement; $keys"
expect "  on both nodes" tables_equal "1 2" t.narrow
