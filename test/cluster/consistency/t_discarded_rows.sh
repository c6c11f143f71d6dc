# shellcheck shell=bash
# lockstepctl discarded put-back repeats each kind of row change, and refuses the whole commit if one of its rows has changed since.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/discarded.sh"
test_begin
must with_plugin
must cluster_start 3
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE cause (id INT PRIMARY KEY, v INT); INSERT INTO cause VALUES (1, 0);
    CREATE TABLE account (id INT PRIMARY KEY, balance DECIMAL(9, 2), note BLOB, at TIMESTAMP(3) NULL, f FLOAT, twice INT AS (2 * id) STORED);
    INSERT INTO account (id, balance, note, at, f) VALUES (1, 100, X'00FF27', '2030-01-01 10:00:00.123', 0.1), (2, 5, NULL, NULL, NULL);
    CREATE TABLE child (id INT AUTO_INCREMENT PRIMARY KEY, account INT, FOREIGN KEY (account) REFERENCES account (id) ON DELETE CASCADE);
    INSERT INTO child VALUES (1, 2); CREATE TABLE keyless (v INT); INSERT INTO keyless VALUES (7), (7);
    CREATE TABLE versioned (id INT PRIMARY KEY, v INT) WITH SYSTEM VERSIONING; INSERT INTO versioned VALUES (1, 1);
    CREATE TABLE audit (id INT AUTO_INCREMENT PRIMARY KEY); CREATE TRIGGER a AFTER UPDATE ON account FOR EACH ROW INSERT INTO audit VALUES ();
    CREATE TABLE code (id INT PRIMARY KEY, code CHAR UNIQUE, v INT); INSERT INTO code VALUES (1, 'a', 0), (2, 'b', 0), (3, 'c', 0);
    CREATE TABLE gone (id INT PRIMARY KEY) WITH SYSTEM VERSIONING; INSERT INTO gone VALUES (1);
    CREATE TABLE tie (code CHAR, gone INT, versioned INT, FOREIGN KEY (code) REFERENCES code (code) ON UPDATE CASCADE ON DELETE SET NULL,
        FOREIGN KEY (gone) REFERENCES gone (id) ON DELETE CASCADE, FOREIGN KEY (versioned) REFERENCES versioned (id) ON DELETE CASCADE);
    INSERT INTO tie VALUES ('c', NULL, 1)"
tables=(t.code t.gone t.tie t.account t.child t.keyless t.versioned t.audit)
must tables_equal "1 2 3" t.cause "${tables[@]}"
state() {
    sql "$1" "SET wsrep_sync_wait = 1; USE t; SELECT GROUP_CONCAT(id, '=', balance) FROM account; SELECT COUNT(*) FROM child;
        SELECT GROUP_CONCAT(v ORDER BY v) FROM keyless; SELECT v FROM versioned; SELECT COUNT(*) FROM audit" | xargs
}

for i in 1 2; do must alone $i "DELETE FROM t.cause"; done
must sql 3 "USE t; BEGIN; UPDATE cause SET v = 1; INSERT INTO account (id) VALUES (1), (1) ON DUPLICATE KEY UPDATE balance = balance - 15;
    DELETE FROM account WHERE id = 2; UPDATE keyless SET v = 8 LIMIT 1; UPDATE versioned SET v = 2;
    UPDATE code SET code = 'z' WHERE id = 1; DELETE FROM code WHERE id = 2; UPDATE code SET v = 1 WHERE id = 3; DELETE FROM gone; COMMIT"
must wait_until 20 is_out 3
must wait_until 10 reports 1 1 2
must node_stop 3
must sql 1 "INSERT INTO t.cause VALUES (1, 0)"

expect "a child that the commit may have deleted is refused" eval 'exits_with 4 put_back 1 && ctl_said "has children in t.child"'
must sql 1 "DELETE FROM t.child"

# spares TABLE CHANGE REVERSAL
spares() {
    local before
    sql 2 "USE t; $2" && before=$(state 1) && exits_with 4 put_back 1 && ctl_said "a row of .t...$1. .*was changed" &&
        [ "$(state 2)" = "$before" ] && sql 2 "USE t; $3; DELETE FROM audit" && state 1 >/dev/null
}
expect "a later balance is not overwritten" spares account "UPDATE account SET balance = 65 WHERE id = 1" "UPDATE account SET balance = 100 WHERE id = 1"
expect "nor another column" spares account "UPDATE account SET note = '' WHERE id = 1" "UPDATE account SET note = X'00FF27' WHERE id = 1"
expect "a changed row is not deleted" spares account "UPDATE account SET f = 0 WHERE id = 2" "UPDATE account SET f = NULL WHERE id = 2"
expect "nor is a row without a key missed" spares keyless "UPDATE keyless SET v = 6" "UPDATE keyless SET v = 7"
expect "or a versioned one" spares versioned "UPDATE versioned SET v = 9" "UPDATE versioned SET v = 1"

# put_back_with OPTION...
put_back_with() { ctl 1 discarded put-back "$(listed 1 seqno)" --from "$(listed 1 file)" --yes "$@"; }
# spares_child PARENT CHILD COLUMN VALUE
spares_child() {
    sql 2 "INSERT INTO t.$2 SET $3 = $4" && state 1 >/dev/null && exits_with 4 put_back 1 && ctl_said "a row of .t...$1. .*has children in t.$2" &&
        [ "$(sql 1 "DELETE FROM t.$2 WHERE $3 = $4; SELECT ROW_COUNT()")" = 1 ] && state 2 >/dev/null
}
expect "a later child is not deleted" spares_child account child account 2
expect "  nor moved to a new key" spares_child code tie code "'a'"
expect "  nor set to NULL" spares_child code tie code "'b'"
expect "  nor deleted with a versioned parent" spares_child gone tie gone 1
expect "children that no cascade reaches are no obstacle" exits_with 0 put_back_with --dry-run
must sql 1 "INSERT INTO t.child VALUES (1, 2)"
expect "unchanged rows are put back, with --cascade also a parent" exits_with 0 put_back_with --cascade
for i in 1 2; do expect_same "  on node$i" "1=70.00 0 7,8 2 2" "$(state $i)"; done
expect "  alike" tables_equal "1 2" t.cause "${tables[@]}"
