# A restore ends each statement as it ended in the cluster, online and fenced changes too, and stops where the log cannot
# prove how that was.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
. "$(dirname "$0")/lib/alter.sh"
test_begin
must gcc -shared -fPIC -o "$LS_WORK/hold_ddl.so" shims/hold_ddl.c
NODE_PRELOAD=$LS_WORK/hold_ddl.so
NODE_CNF="default-time-zone=+05:00
div-precision-increment=7
default-week-format=3
default-regex-flags=DOTALL,UNGREEDY
lc-time-names=de_DE"
ignoring_ddl_errors
NODE_OPTIONS="gcache.size=8M;cluster.managed=no" # no commit may sync InnoDB
must cluster_start 2
store=$LS_WORK/archive

position() { ask "${1:-1}" "SELECT 1" >/dev/null && status "${1:-1}" wsrep_last_committed; }
everywhere() { sql 1 "$1" && sql 2 "$1"; }
state() {
    local table
    for table in $(ask "$1" "SHOW TABLES FROM t"); do
        ask "$1" "SET time_zone='+00:00'; SHOW CREATE TABLE t.$table; SELECT * FROM t.$table ORDER BY 1"
    done
}
back_up() { exits_with "$1" on 1 --user=app --socket="$(node_dir 1)/sock" backup "$store"; }
# After an SST, only the donor's log continues the archive.
archived() {
    on 1 archive "$store" --once >/dev/null 2>&1 || on 2 archive "$store" --once >/dev/null 2>&1
    exits_with 0 on 1 log --from "$store" --seqno "$1"
}
restores() {
    new_machine 3
    local last
    last=$(position) && eventually archived "$last" &&
        exits_with "$1" on 1 restore "$store" --datadir "$(node_dir 3)/data" --yes --before $((last + 1)) "${@:2}"
}
equals_cluster() { node_start 3 --wsrep-new-cluster && diff <(state 1) <(state 3); }
fails() { refused "$1" 1 "$2" && seqno=$(position); }

must rows_table a 50
must sql 1 "CREATE TABLE t.b LIKE t.a; CREATE TABLE t.c LIKE t.a; CREATE TABLE t.d LIKE t.a; INSERT INTO t.d VALUES (1, 1, ''), (2, 1, '')"
must sql 1 "CREATE TABLE t.plain (id INT PRIMARY KEY, d DATE); INSERT INTO t.plain VALUES (1, '2021-01-01');
    CREATE TABLE t.fenced (PRIMARY KEY (id)) SELECT * FROM t.plain"
must sql 1 "CREATE TABLE t.versioned (id INT PRIMARY KEY, n INT, j JSON) WITH SYSTEM VERSIONING; CREATE TABLE t.lax (id INT PRIMARY KEY) PAGE_COMPRESSED=0"
must back_up 0
# The small log then keeps ten times this (rule 20), and not one minute. mariabackup would fail with it.
must everywhere "SET GLOBAL innodb_flush_log_at_timeout=180"

say "  settings that a query event lacks"
computed="ADD third VARCHAR(40) DEFAULT (CONCAT(id / 3)), ADD week INT DEFAULT (WEEK(d)), ADD month VARCHAR(20) DEFAULT (MONTHNAME(d)),
    ADD digits VARCHAR(9) DEFAULT (REGEXP_SUBSTR(d, '[0-9]+'))"
must sql 1 "ALTER TABLE t.plain $computed"
must sql 1 "SET GLOBAL div_precision_increment=12, GLOBAL default_week_format=2, GLOBAL default_regex_flags='', GLOBAL lc_time_names=fr_FR"
must ctl_exits 0 1 alter t.fenced "$computed" --method fenced
must sql 1 "SET GLOBAL system_versioning_alter_history=KEEP, GLOBAL innodb_strict_mode=OFF"
must ctl_exits 0 1 alter t.versioned "MODIFY n BIGINT" --method fenced
must ctl_exits 4 1 undo "$(position)" --yes
expect "a message quotes the statement without them" ctl_said "not in the log: ALTER TABLE"
must ctl_exits 0 1 alter t.lax "KEY_BLOCK_SIZE=3" --method fenced
must sql 1 "SET GLOBAL system_versioning_alter_history=ERROR, GLOBAL innodb_strict_mode=ON"

say "  errors that the log has"
must fails 1051 "DROP TABLE t.b, t.missing"
hidden=$seqno
must fails 1062 "ALTER TABLE t.d ADD UNIQUE (n)"
must everywhere "SET GLOBAL wsrep_ignore_apply_errors=0"
must fails 1051 "DROP TABLE t.c, t.missing"
voted=$seqno
must fails 1050 "CREATE TABLE t.d (i INT)"
must everywhere "SET GLOBAL wsrep_ignore_apply_errors=7"
must ctl_exits 0 2 log --seqno "$hidden-$seqno"
expect "log leaves DDL out that failed" ctl_said "No transaction matches"
expect "and says so" ctl_said "DDL that failed is left out \(4\)"
must ctl_exits 0 2 log --seqno "$hidden" --failed --json
expect "unless it is asked" ctl_json "j['failed'] and not j['uncertain']"

say "  online and fenced changes"
must sql 1 "UPDATE t.d SET s = 'other'"
other=$(position)
must sql 1 "DELETE FROM t.a WHERE id = 50"
deleted=$(position)
must sql 1 "USE t; INSERT INTO a SELECT seq, seq, REPEAT('m', 40) FROM seq_100_to_200000; DELETE FROM a WHERE id > 110"
must ctl_exits 0 1 alter t.a "ADD INDEX (n)" --method online
online=$(position)
must ctl_exits 0 1 alter t.a "DROP s, ADD é VARCHAR(9) CHARSET utf8mb4 DEFAULT '😀', ADD made TIMESTAMP DEFAULT NOW(),
    ADD fixed TIMESTAMP DEFAULT '2024-01-01 12:00', ADD local DATETIME DEFAULT NOW(), MODIFY n BIGINT /* $(printf %20000s '') */" --method fenced
fenced=$(position)
must sql 1 "INSERT INTO t.a (id, n) VALUES (-1, 1 << 40)"
must eval "! ctl 1 alter t.d 'ADD UNIQUE (n)' --method fenced >/dev/null 2>&1"
must ctl_exits 0 2 log --table t.a --seqno "$online" --json
expect "log lists a change with its statement" ctl_json "j['ddl'] and j['statements'][0].endswith('ADD INDEX (n)')"
must ctl_exits 0 2 log --table t.d --seqno "$((other + 1))-"
expect "and none that was not made" ctl_said "No transaction matches"
expect "undo refuses a transaction from before it" ctl_exits 4 1 undo "$deleted" --yes
expect "and names the statement" ctl_said "altered since, at seqno $fenced: ALTER TABLE"
expect "the change itself cannot be undone" ctl_exits 4 1 undo "$fenced" --yes
expect "but restored" ctl_said "restore DIR --before $fenced"
must ctl_exits 0 2 log --table t.a --seqno "$fenced" --json
expect "log shows its settings" ctl_json "j['ddl'] and 'div_precision_increment=12' in j['statements'][0]"
must ctl_exits 0 2 log --seqno "$fenced"
expect "but not in place of the statement" ctl_said "^ +ALTER TABLE .*MODIFY n BIGINT"
expect "other tables can be undone" ctl_exits 0 1 undo "$other" --dry-run
sleep 1 # a replay that took its own time would show
expect "a restore crosses all of this" restores 0
expect "with the hidden error" ctl_said "Seqno $hidden .* as it did in the cluster"
expect "and the one that was voted on" ctl_said "Seqno $voted .* as it did in the cluster"
expect "and equals the cluster" equals_cluster
expect_same "plain DDL has the settings of the backup" "0.3333333 53 Januar 2" "$(ask 3 "SELECT third, week, month, digits FROM t.plain")"
expect_same "a fenced change has its own" "0.333333333333 52 janvier 2021" "$(ask 3 "SELECT third, week, month, digits FROM t.fenced")"
expect "a restore ends before a change" restores 0 --before "$fenced"
must node_start 3 --wsrep-new-cluster
expect_same "with the column that it drops" s7 "$(ask 3 "SELECT s FROM t.a WHERE id = 7")"
for i in 1 2; do must ctl_exits 0 "$i" log export "$LS_WORK/binlog$i" --seqno "$fenced-$(position "$i")"; done
expect "both nodes export a change alike" cmp "$LS_WORK/binlog1" "$LS_WORK/binlog2"
mariadb-binlog --no-defaults --verify-binlog-checksum "$LS_WORK/binlog2" | replay_on 3
expect "and mariadb-binlog replays it" diff <(state 1) <(state 3)

say "  a replay that ends otherwise"
must everywhere "SET wsrep_on=OFF; CREATE TABLE t.local (i INT)"
must sql 1 "ALTER TABLE t.local ADD j INT"
succeeded=$(position)
must fails 1050 "CREATE TABLE t.local (i INT)"
failed=$seqno
must everywhere "SET wsrep_on=OFF; DROP TABLE t.local"
expect "an error that the log lacks ends the restore" restores 3
expect "and is named" ctl_said "seqno $succeeded .*error 1146.* the log has no error"
expect "so does a success in place of an error" restores 3 --accept "$succeeded"
expect "and it is named" ctl_said "seqno $failed .* succeeds here, but it failed in the cluster with error 1050"
rulings=(--accept "$succeeded" --skip "$failed")

say "  outcomes that the log cannot prove"
# needs_ruling REGEX OPTION: the restore is refused for a seqno, which then gets the option.
needs_ruling() {
    restores 4 "${rulings[@]}" && ctl_said "$1" && ! test -e "$(node_dir 3)/data" &&
        rulings+=("$2" "$(grep -oP -- '--accept \K[0-9]+' "$LS_WORK/ctl.err")")
}
outage() {
    local i
    for i in 1 2; do node_kill "$i"; done
    rm -f "$LS_WORK"/n[12]/data/hold_ddl*
    for i in 1 2; do node_launch "$i"; done
    for i in 1 2; do node_wait "$i" 120 || return; done
}
must sql 2 "SET wsrep_on=OFF; CREATE TABLE t.one (i INT PRIMARY KEY)"
must sql 1 "CREATE TABLE t.one (i INT PRIMARY KEY)"
must wait_until 30 any_log_says "but not on every node"
expect "DDL that failed on one node" needs_ruling "failed on some nodes and succeeded on others" --accept

for i in 1 2; do echo "./t/d.frm" >"$(node_dir "$i")/data/hold_ddl"; done
sql 1 "RENAME TABLE t.d TO t.e" 2>/dev/null &
for i in 1 2; do must wait_until 30 test -e "$(node_dir "$i")/data/hold_ddl.reached"; done
must outage
expect "DDL that an outage has interrupted" needs_ruling "may have interrupted" --accept

expect "the user's decisions let the restore go on" restores 0 "${rulings[@]}"
expect "to the cluster's state" equals_cluster
