# shellcheck shell=bash
# lockstepctl alter numbers the rows of a table without a key, and fills new columns with random defaults, alike on all nodes:
# under writers, beside foreign keys, with a node that is down, and after a kill at any step.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/alter.sh
. "$(dirname "$0")/lib/alter.sh"
test_begin
must cluster_start 3
must sql 1 "CREATE DATABASE t; CREATE TABLE t.parent (id INT PRIMARY KEY); INSERT INTO t.parent VALUES (1)"
child="p INT DEFAULT 1, CONSTRAINT up FOREIGN KEY (p) REFERENCES t.parent (id)"

# keyless: each node has the same rows in an order of its own, among them duplicates and texts that compare as equal.
keyless() {
    local i
    sql 1 "CREATE OR REPLACE TABLE t.a (n INT, s VARCHAR(9), $child)" || return 1
    for i in 1 2 3; do
        ask "$i" "SELECT 1 FROM t.a; SET wsrep_on = OFF, sql_log_bin = OFF;
            INSERT INTO t.a (n, s) SELECT seq % 50, ELT(seq % 3 + 1, 'a', 'A', 'a ') FROM t.seq_1_to_300 ORDER BY RAND($i)" || return 1
    done
}
keyed() {
    sql 1 "CREATE OR REPLACE TABLE t.a (id INT PRIMARY KEY, at TIMESTAMP DEFAULT '2020-01-01' ON UPDATE NOW(), $child);
        INSERT INTO t.a (id) SELECT seq FROM t.seq_1_to_2500"
}
# like_plain CHANGE: all nodes have the same rows, and the definition that a plain statement gives to $before.
like_plain() {
    local plain
    plain=$(ask 1 "SET wsrep_on = OFF, sql_log_bin = OFF; CREATE DATABASE plain; USE plain; CREATE TABLE parent LIKE t.parent; ${before#a };
        ALTER TABLE a $1; SHOW CREATE TABLE a; DROP DATABASE plain" | sed 's/ AUTO_INCREMENT=[0-9]*//')
    values_are '=' "$plain" "$(definition 1 t.a)" && defined_alike t.a 1 2 3 && tables_equal "1 2 3" t.a && cluster_has_size 1 3
}
note_table() { before=$(definition 1 t.a | sed 's/\\n/ /g'); }
made() { note_table && ctl_exits 0 1 alter t.a "$1" --json && ctl_json 'j["changed"] and not j["unfinished"]' && like_plain "$1"; }
value_is() { values_are '=' "$2" "$(ask 3 "SELECT $1 FROM t.a")"; }

numbers="ADD id INT AUTO_INCREMENT PRIMARY KEY FIRST"
must keyless
expect "a dry run" ctl_exits 0 1 alter t.a "$numbers" --dry-run
expect "announces the steps" ctl_said "made in steps.*three times"
expect "a table without a key is numbered" made "$numbers"
expect "from 1, without a gap" value_is "COUNT(*), MIN(id), MAX(id)" "300 1 300"

must keyless
expect "it gets a random key" made "ADD id UUID DEFAULT UUID() PRIMARY KEY"
must keyless
expect "or a random column and no key" made "ADD r DOUBLE DEFAULT RAND()"
expect "with a value for each row" value_is "COUNT(DISTINCT r)" 300

must keyed
expect "defaults in a list, and one that is no call" made "ADD (a UUID DEFAULT UUID(), b INT DEFAULT CASE WHEN RAND() < 2 THEN 1 END), ADD c INT"

random="ADD u CHAR(36) NOT NULL DEFAULT (UUID()) UNIQUE FIRST, ADD r DOUBLE DEFAULT RAND(), ADD made DATETIME(6) DEFAULT NOW(6)"
must keyed
must node_stop 3
note_table
writer() {
    local id=10000
    while [ ! -e "$LS_WORK/enough" ]; do
        id=$((id + 1))
        sql 2 "INSERT INTO t.a (id) VALUES ($id)" 2>/dev/null && echo "$id"
        sql 2 "UPDATE t.a SET id = -id, at = at WHERE id BETWEEN 1 AND 2500 ORDER BY id DESC LIMIT 1" 2>/dev/null
    done >"$LS_WORK/written"
}
writer &
LS_PID[writer]=$!
expect "a table with a foreign key gets random columns, under a writer" ctl_exits 0 1 alter t.a "$random"
touch "$LS_WORK/enough"
wait "${LS_PID[writer]}"
unset "LS_PID[writer]"
log_mark 3
must node_start 3
expect "a node that was down follows by IST" came_back_by_ist 3
expect "all nodes are equal" like_plain "$random"
rows=$((2500 + $(wc -l <"$LS_WORK/written")))
expect "each row has its own values" value_is "COUNT(*), COUNT(DISTINCT u), COUNT(r), COUNT(DISTINCT made) <= $rows - 2499" "$rows $rows $rows 1"
expect "and its old time of change" value_is "SUM(at = '2020-01-01')" "$rows"

both="$numbers, ADD u UUID NOT NULL DEFAULT UUID()"
# killed PATTERN COUNT: before that statement.
killed() { keyless && note_table && alter_until "$1" "$2" 1 t.a "$both" && alter_signal KILL && alter_ends 137 2>/dev/null; }
for point in "FOR ALTER TABLE:2" "FOR ALTER TABLE:3" "^UPDATE:1" "FOR ALTER.*DROP PRIMARY KEY:1" "FOR ALTER.*SET DEFAULT.*DROP COLUMN:1"; do
    must killed "${point%:*}" "${point##*:}"
    expect "killed before $point, the same command finishes" ctl_exits 0 2 alter t.a "$both"
    expect "with equal nodes" like_plain "$both"
done
must killed "^UPDATE" 1
expect "the table takes writes meanwhile" sql 2 "INSERT INTO t.a VALUES (1, 'x', 1)"
expect "another change is refused" ctl_exits 4 1 alter t.a "ADD z INT"
expect "--cancel" ctl_exits 0 3 alter t.a --cancel
expect "leaves the table as it was" like_plain FORCE

must keyed
must sql 1 "CREATE TRIGGER t.audit AFTER UPDATE ON t.a FOR EACH ROW SET @n = 1"
expect "an UPDATE trigger is not fired" ctl_exits 4 1 alter t.a "$random"
expect "and is named" ctl_said "would fire the table's UPDATE triggers"
