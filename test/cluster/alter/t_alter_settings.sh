# shellcheck shell=bash
# Appliers keep the settings of their node's start. After a SET GLOBAL, lockstepctl alter still gives all nodes the same table.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/alter.sh
. "$(dirname "$0")/lib/alter.sh"
test_begin
must cluster_start 2

everywhere() { sql 1 "$1" && sql 2 "$1"; }
contents() { ask "$1" "SHOW CREATE TABLE t.a; SELECT * FROM t.a ORDER BY id"; }
# made_by METHOD CHANGE
made_by() { ctl_exits 0 1 alter t.a "$2" --json && ctl_json "j['method'] == '$1'" && values_are '=' "$(contents 1)" "$(contents 2)"; }

must everywhere "SET GLOBAL old_mode = 'ZERO_DATE_TIME_CAST', system_versioning_alter_history = KEEP"
must rows_table a 3
expect "a TIME becomes a date" made_by instant "ADD d DATETIME DEFAULT CURTIME()"
expect_same "by the new old_mode" 0 "$(ask 2 "SELECT DISTINCT YEAR(d) FROM t.a")"
must rows_table a 3
expect "also in a copy" made_by copy "MODIFY n BIGINT, ADD d DATETIME DEFAULT TIME'10:00:00'"

for method in instant copy; do
    rebuild=
    [ "$method" = instant ] || rebuild=", MODIFY n BIGINT"
    must rows_table a 3
    expect "$method: utf8" made_by "$method" "ADD c TEXT CHARSET utf8, ADD d TEXT COLLATE utf8_bin$rebuild"
    must ask 1 "UPDATE t.a SET c = '😀', d = c"
    expect_same "is utf8mb4 on the other node too" "😀 😀" "$(ask 2 "SELECT DISTINCT c, d FROM t.a")"
done
must rows_table a 3
must made_by fenced "MODIFY n FLOAT, ADD c TEXT CHARSET utf8"
is_logged() { [[ $("$(ctl_program)" --defaults-file="$(node_dir 1)/my.cnf" log --since 10m --json) = *"$1"* ]]; }
expect "and in the log, for a restore" eventually is_logged "FLOAT, ADD c TEXT CHARSET utf8mb4"

must sql 1 "CREATE OR REPLACE TABLE t.a (id INT PRIMARY KEY) WITH SYSTEM VERSIONING"
expect "a versioned table keeps its history" made_by instant "ADD c INT"

must rows_table a 3
must sql 2 "SET GLOBAL mysql56_temporal_format = OFF"
expect "a copy takes its node's global settings along" ctl_exits 0 1 alter t.a "MODIFY n BIGINT, ADD d DATETIME(3)"
expect "so node2 has the same temporal format" defined 2 t.a '.d. datetime.3. DEFAULT'
expect "and nothing is left" nothing_left 2
