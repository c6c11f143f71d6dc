# shellcheck shell=bash
# A plain rebuild keeps the definition, but decides which rows fit. So a restore repeats it, and no node stays without it.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/alter.sh
. "$(dirname "$0")/lib/alter.sh"
profile_without compression "a page-compressed table cannot have the row format COMPACT"
test_begin
must cluster_start 2
store=$LS_WORK/archive

on_node1() { PATH=$(server_path) "$(ctl_program)" --defaults-file="$(node_dir 1)/my.cnf" "$@" </dev/null; }
archived() { on_node1 archive "$store" --once >/dev/null && exits_with 0 on_node1 log --from "$store" --seqno "$1"; }
row_format() { ask "$1" "SELECT ROW_FORMAT FROM information_schema.TABLES WHERE TABLE_SCHEMA = 't' AND TABLE_NAME = '$2'"; }

for i in 1 2; do must sql "$i" "SET GLOBAL innodb_default_row_format = compact"; done
must sql 1 "CREATE DATABASE t; SET innodb_strict_mode = OFF; CREATE TABLE t.a (id INT PRIMARY KEY $(printf ', c%s TEXT' {1..12}));
    CREATE TABLE t.c (id INT PRIMARY KEY)"
must values_are '=' Compact "$(row_format 2 c)"
for i in 1 2; do must sql "$i" "SET GLOBAL innodb_default_row_format = DEFAULT"; done

must exits_with 0 on_node1 --user=app --socket="$(node_dir 1)/sock" backup "$store"
must ctl_exits 0 1 alter t.a FORCE
must sql 1 "INSERT INTO t.a VALUES (1 $(printf ", REPEAT('x', 20%s)" {11..22}))"
last=$(status 1 wsrep_last_committed)
must eventually archived "$last"
expect "a row that fits only the rebuilt table is restored" \
    exits_with 0 on_node1 restore "$store" --datadir "$LS_WORK/restored" --yes --before $((last + 1))

must node_stop 2
must ctl_exits 0 1 alter t.c FORCE
log_mark 2
must node_start 2
expect "a node that was down returns by IST" came_back_by_ist 2
expect_same "with the rebuilt table" Dynamic "$(row_format 2 c)"
