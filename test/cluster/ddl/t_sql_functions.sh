# The table of functions has all of the server's, and DDL and replicated DML are judged by it however a call is spelt.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
NODE_CNF="wsrep-mode=REPLICATE_MYISAM"
other_engines keep
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t"

# listed ARRAY: the names in that array of the table.
listed() { sed -n "/ $1\[\] =/,/;/p" ../../plugin/sql/functions.c | grep -oP '(?<=["|])\w+(?=["|])'; }
functions=$(run 1 "SELECT FUNCTION FROM information_schema.SQL_FUNCTIONS
    UNION SELECT PLUGIN_NAME FROM information_schema.PLUGINS WHERE PLUGIN_TYPE = 'FUNCTION'")
keywords=$(run 1 "SELECT WORD FROM information_schema.KEYWORDS")
expect "the server lists over 200 functions" test "$(wc -l <<<"$functions")" -gt 200
expect_same "the table has them all" "lacks:" \
    "lacks:$(grep -vixf <(listed functions && listed pure && listed pure_families | sed 's/$/.*/') <<<"$functions")"
expect_same "the server has each that has traits, unless it is too old" "lacks:" \
    "lacks:$(listed functions | grep -vix -e "$functions" -e "$keywords" -e KDF -e 'UUID_V[47]' -e TO_DATE -e CURRENT_PATH)"

must run 1 "CREATE TABLE a (id INT PRIMARY KEY, sysdate INT, charset TEXT); INSERT INTO a VALUES (1, 2, ''), (3, 4, '');
    CREATE TABLE user (a TEXT) ENGINE=MyISAM; CREATE SEQUENCE s INCREMENT BY 0"
for call in "ENCRYPT('a')" "NEXTVAL(s)" "LOAD_FILE('none')" CURRENT_USER; do
    expect "DML with $call is refused" is_refused 1 "INSERT INTO user VALUES ($call)" "another result"
done
if [ "$(run 1 "SELECT @@log_bin")" = 0 ]; then # with it, the server writes the values into the text
    expect "ORACLE's parameter in DDL is refused" \
        is_refused 1 "SET sql_mode = ORACLE; EXECUTE IMMEDIATE 'ALTER TABLE a ADD p INT DEFAULT :p' USING 7" parameter
fi
expect "  and in DML it is sent" run 1 "SET sql_mode = ORACLE; EXECUTE IMMEDIATE 'INSERT INTO user VALUES (:1)' USING 7"
expect "a table called user is no call" run 1 "REPLACE user (a) VALUES (ENCRYPT('a', 'salt'))"
expect "nor is a column called sysdate" run 1 "ALTER TABLE a ADD b INT DEFAULT (sysdate)"
expect "but ORACLE's SYSDATE is" is_refused 1 "SET sql_mode = ORACLE; ALTER TABLE a ADD c DATE DEFAULT SYSDATE" SYSDATE
expect "so is a quoted name" is_refused 1 "ALTER TABLE a ADD d TEXT DEFAULT \`uuid\`()" UUID
expect "and a qualified one" is_refused 1 "ALTER TABLE a ADD e TEXT DEFAULT (mariadb_schema.uuid())" UUID
must run 1 "ALTER TABLE a ADD f DOUBLE DEFAULT \`rand\`()"
must run 1 "SET old_mode = ''; ALTER TABLE a CHANGE charset utf8_name TEXT"
must run 1 "CREATE TABLE n (id INT PRIMARY KEY); INSERT INTO n VALUES (1); SET div_precision_increment = 20;
    SET STATEMENT sort_buffer_size = 99999 FOR SET STATEMENT join_buffer_size = 99999 FOR
    ALTER TABLE n ADD third TEXT DEFAULT (id / 3)"
expect_same "a column called charset is renamed alike" "$(definition 1 a)" "$(definition 2 a)"
for table in a user n; do
    expect_same "the rows of $table are equal" "$(run 1 "SELECT * FROM $table")" "$(run 2 "SELECT * FROM $table")"
done
