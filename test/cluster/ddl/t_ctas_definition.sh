# CREATE TABLE ... SELECT, and LIKE a temporary table, give each node the origin's definition in any session, or are refused with advice.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t CHARSET utf8mb4"
count=0

# The server's own output would hide a lost character, so the values of a row of defaults are compared too.
facts() { run "$1" "SET wsrep_sync_wait = 15; SHOW CREATE TABLE $2; SELECT * FROM $2 WHERE id = 7" 2>&1 | od -An -c; }
is_alike() {
    run 1 "INSERT INTO $1 (id) VALUES (7)" || return 1
    local own
    own=$(facts 1 "$1")
    run 1 "DELETE FROM $1" && run 2 "SET wsrep_sync_wait = 15; INSERT INTO $1 (id) VALUES (7)" && [ "$own" = "$(facts 2 "$1")" ]
}
is_absent() { is_silent run 1 "SHOW TABLES LIKE '$1'" && is_silent run 2 "SET wsrep_sync_wait = 15; SHOW TABLES LIKE '$1'"; }
copies() { run 1 "$1" && is_alike "$2"; }

# by_select and by_like COLUMNS SETTINGS print the statements that copy such a table to x$count.
by_select() { echo "CREATE OR REPLACE TABLE s (id INT PRIMARY KEY, $1); INSERT INTO s (id) VALUES (1); SET $2; CREATE TABLE x$count SELECT * FROM s"; }
by_like() { echo "CREATE TEMPORARY TABLE m (id INT PRIMARY KEY, $1); SET $2; CREATE TABLE x$count LIKE m"; }

# same NAME COLUMNS SETTINGS [WAY]
same() {
    local way
    for way in ${4:-by_select by_like}; do
        count=$((count + 1))
        expect "$1, $way" copies "$($way "$2" "$3")" "x$count"
    done
}
same "a comment and a name from a latin1 client" "\`größe\` INT COMMENT 'für', v VARCHAR(9) DEFAULT 'é'" "NAMES latin1"
same "a default that is too long in latin1" "c CHAR(1) DEFAULT '€', e ENUM('é', 'è') COLLATE utf8mb4_bin" "NAMES latin1"
same "a member from a latin1 client" "e ENUM('grün', 'rot') NOT NULL" "NAMES latin1"
same "a connection that lacks the character" "c CHAR(1) DEFAULT 'ж', b VARBINARY(4) DEFAULT 'é'" "character_set_connection = latin1"
same "NO_BACKSLASH_ESCAPES" "c CHAR(1) DEFAULT '\\\\', v VARCHAR(9) DEFAULT 'a\\nb' COMMENT 'c\\\\d'" "sql_mode = 'NO_BACKSLASH_ESCAPES'"
same "EMPTY_STRING_IS_NULL" "n VARCHAR(9) NOT NULL DEFAULT '', v VARCHAR(9) DEFAULT ''" "sql_mode = 'EMPTY_STRING_IS_NULL'"
same "a time zone" "at TIMESTAMP DEFAULT '2020-01-01 00:00:00'" "time_zone = '+05:00'"
same "names without quotes" "1e INT, _id INT, 0xg INT, f DOUBLE DEFAULT 1e30, b BLOB DEFAULT 0xff" "sql_quote_show_create = OFF"
same "an emoji in a CHECK" "v VARCHAR(9) DEFAULT 'a' COMMENT 'why?' CHECK (v <> '😎')" "NAMES utf8mb3"
same "the user's own question marks" "e ENUM('é', '?'), w SET('ж', '?') CHARSET utf16, c CHAR(2) DEFAULT '?', v VARCHAR(99) DEFAULT 'é?',
    x TEXT DEFAULT '?', u UUID DEFAULT 'ffffffff-ffff-4fff-bfff-ffffffffffff', l CHAR(3) CHARSET ucs2, b BINARY(3)" "NAMES utf8mb4" by_select

# refused NAME COLUMNS SETTINGS ADVICE
refused() {
    local way
    for way in by_select by_like; do
        count=$((count + 1))
        run 1 "$($way "$2" "$3")" >"$LS_WORK/answer" 2>&1
        expect "$1 is refused, $way" grep -Eq "^ERROR 1180 .*($4)" "$LS_WORK/answer"
        expect "  and no node has the table" is_absent "x$count"
    done
}
for column in "ENUM('👍', '👎') COLLATE utf8mb4_bin" "SET('a', '👍') CHARSET utf16" "CHAR(1) DEFAULT '😎'" "VARCHAR(99) DEFAULT 'a😎'" "TEXT DEFAULT (CONCAT('a', '😎'))"; do
    refused "$column" "e ENUM('a'), c $column" "NAMES utf8mb4" "Create the table first|list the columns"
done
expect "the advice works" copies "CREATE TABLE x$count (id INT PRIMARY KEY, e ENUM('a'), c $column); INSERT INTO x$count SELECT * FROM s" "x$count"
for name in 1e1 0x1f _utf8; do
    refused "the name $name" "\`$name\` INT" "sql_quote_show_create = OFF" "sql_quote_show_create=ON"
done
same "the advice works" "\`1e1\` INT" "SESSION sql_quote_show_create=ON"

# MariaDB 10.11 prints a question mark for such a byte, and 11.8 prints hexadecimal digits.
count=$((count + 1))
if run 1 "$(by_select "b VARBINARY(2) DEFAULT 0xc328" "NAMES utf8mb4")" >"$LS_WORK/answer" 2>&1; then
    expect "a binary default arrives" is_alike "x$count"
else
    expect "a binary default is refused" grep -q "^ERROR 1180 .*Create the table first" "$LS_WORK/answer"
fi

must run 1 "CREATE TABLE old (id INT PRIMARY KEY)"
run 1 "CREATE OR REPLACE TABLE old (c ENUM('👍')) SELECT 1 id" >"$LS_WORK/answer" 2>&1
expect "OR REPLACE is refused too" grep -q "^ERROR 1180 .*Create the table first" "$LS_WORK/answer"
expect_same "  and the nodes have the same tables" "$(run 1 "SHOW TABLES")" "$(run 2 "SET wsrep_sync_wait = 15; SHOW TABLES")"
expect "there was no vote" eval '! log_says 2 "initiates vote"'

has_patches || exit 0 # such a node sends no DML as text
must run 2 "SET wsrep_on = OFF; ALTER TABLE s ADD more INT"
must run 1 "SET binlog_format = STATEMENT; INSERT INTO s VALUES (8, DEFAULT)"
expect "an error in a write-set's text goes to the vote" wait_until 20 log_says 2 "initiates vote"
