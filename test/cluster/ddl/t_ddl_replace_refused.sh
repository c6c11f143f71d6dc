# A CREATE OR REPLACE TABLE ... SELECT that is refused for its definition leaves the old table on all nodes.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t CHARSET utf8mb4"
must run 1 "CREATE TABLE plain (id INT PRIMARY KEY) SELECT 1 id; CREATE TABLE named (id INT PRIMARY KEY, \`1e1\` INT) SELECT 1 id;
    CREATE TABLE moods (id INT PRIMARY KEY, mood ENUM('a', '👍'), face VARCHAR(9) DEFAULT '😎', note TEXT DEFAULT (CONCAT('a', '😎')));
    CREATE TABLE raw (id INT PRIMARY KEY, b VARBINARY(2) DEFAULT 0xc328); INSERT INTO moods (id) VALUES (1); INSERT INTO raw (id) VALUES (1);
    CREATE VIEW inner_view AS SELECT * FROM moods WHERE face <> 'it''s'; CREATE VIEW outer_view AS SELECT * FROM inner_view"

has_id() { [ "$(run 1 "SELECT id FROM old" 2>&1) $(run 2 "SET wsrep_sync_wait = 15; SELECT id FROM old" 2>&1)" = "$1 $1" ]; }
# replaces SETTINGS REST: its answer stays in $LS_WORK/answer.
replaces() {
    must run 1 "CREATE OR REPLACE TABLE old (id INT PRIMARY KEY); INSERT INTO old VALUES (5)"
    run 1 "SET ${1:-@unused = 1}; CREATE OR REPLACE TABLE old $2" >"$LS_WORK/answer" 2>&1
}
# keeps WHAT SETTINGS REST ADVICE
keeps() {
    replaces "$2" "$3"
    expect "$1 is refused" grep -q "^ERROR 1180 .*$4" "$LS_WORK/answer"
    expect "  and the old table stays" has_id 5
}
# passes WHAT SETTINGS REST
passes() {
    expect "$1 replaces the table" replaces "$2" "$3"
    expect "  on all nodes" has_id 1
}

in_steps="Create the table first"
keeps "an emoji in a member" "" "(c ENUM('👍')) SELECT id FROM plain" "$in_steps"
keeps "one in a default" "" "(c CHAR(1) DEFAULT '😎') SELECT id FROM plain" "$in_steps"
keeps "one in hexadecimal digits" "" "(c CHAR(1) DEFAULT 0xf09f988e) SELECT id FROM plain" "$in_steps"
for columns in "*" "id, mood" "id, moods.face AS f" "id, note"; do
    keeps "a copy of $columns" "" "SELECT $columns FROM moods" "$in_steps"
done
keeps "a copy through two views" "" "SELECT * FROM outer_view" "$in_steps"
unquoted="sql_quote_show_create = OFF"
keeps "a name that needs its quotes" "$unquoted" "SELECT id, 2 AS \`0x1f\` FROM plain" "sql_quote_show_create=ON"
keeps "a copy of such a name" "$unquoted" "SELECT * FROM t.named" "sql_quote_show_create=ON"

# MariaDB 10.11 prints a question mark for such a byte, and 11.8 prints hexadecimal digits.
run 1 "CREATE TABLE raw_copy SELECT * FROM raw" 2>/dev/null && binary=passes || binary=keeps
$binary "a copy of a binary default" "" "SELECT * FROM raw" "$in_steps"
$binary "a binary default" "" "(b VARBINARY(2) DEFAULT x'c328') SELECT id FROM plain" "$in_steps"

passes "an emoji elsewhere" "" "(c CHAR(1) DEFAULT '?' CHECK (c <> '😎')) SELECT id, '😎' AS e, COUNT(*) n FROM moods WHERE mood <=> NULL OR mood = '👍'"
passes "a name with its quotes" "" "SELECT * FROM named"
passes "a plain name without quotes" "$unquoted" "SELECT id FROM named"

has_patches || exit 0 # such a node sees neither the session's settings nor a statement that reads no table
keeps "a definition without a source" "" "(c ENUM('👍')) SELECT 1 id" "$in_steps"
precision="div_precision_increment = 0"
keeps "a stored division under another precision" "$precision" "(g DECIMAL(9, 4) AS (id / 7) STORED) SELECT id FROM plain" \
    "SET SESSION div_precision_increment=4"
passes "a virtual one" "$precision" "(g DECIMAL(9, 4) AS (id / 7)) SELECT id FROM plain"

# Like a duplicate key, a row is known only after the drop.
replaces "sql_mode = ALLOW_INVALID_DATES" "(d DATE, g INT AS (DAY(d)), KEY (g)) SELECT id, '2020-02-31' AS d FROM plain"
expect "the refusal of a row says that the old table is gone" grep -q "^ERROR 1180 .*has dropped the old table. A generated column" "$LS_WORK/answer"
