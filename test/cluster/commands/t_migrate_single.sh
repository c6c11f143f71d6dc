# shellcheck shell=bash disable=SC2016 # backticks of SQL
# migrate check lists in one run all that a single server or its dump needs, and its advice works.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
test_begin
need zstd
must node_prepare 1
must node_launch 1 --wsrep-on=OFF --wsrep-provider=none
must wait_until 60 sql 1 "CREATE DATABASE shop" 2>/dev/null
wide=$(printf 'c%s CHAR(200) CHARSET latin1, ' $(seq 50))
must sql 1 "USE shop;
    CREATE TABLE item (id INT PRIMARY KEY, name TEXT, FULLTEXT (name)) ENGINE=MyISAM ROW_FORMAT=FIXED;
    INSERT INTO item VALUES (1, 'it''s; \\\\'), (2, 'CREATE TABLE no (a INT) ENGINE=CSV;');
    CREATE TABLE line (id INT, n INT AUTO_INCREMENT, PRIMARY KEY (id, n)) ENGINE=MyISAM; INSERT INTO line (id) VALUES (1), (1), (2);
    CREATE TABLE wide ($wide id INT PRIMARY KEY) ENGINE=Aria;
    CREATE TABLE log (at INT NOT NULL) ENGINE=CSV;
    CREATE TABLE part (id INT PRIMARY KEY) ENGINE=MyISAM; INSERT INTO part VALUES (7);
    CREATE TABLE whole (id INT PRIMARY KEY) ENGINE=MERGE UNION=(part);
    CREATE SEQUENCE numbers ENGINE=Aria; CREATE VIEW v AS SELECT id FROM item;
    SET GLOBAL init_connect = 'INSERT INTO shop.log VALUES (1)'; XA START 'x'; XA END 'x'; XA ROLLBACK 'x'"

# lists TEXT: the findings of the last check, as LEVEL:CHECK:TABLES.
lists() {
    expect_same "  and lists ${1:-nothing}" "[$1]" "[$(jq -r '.findings[] | "\(.level):\(.check):\(.tables // [] | join(","))"' "$LS_WORK/ctl.out" |
        sed 's/`shop`\.//g; s/`//g' | sort | xargs)]"
}
dump() { mariadb-dump --no-defaults --user=root --socket="$(node_dir 1)/sock" "$@"; }
checks() { exits_with "$1" "$(ctl_program)" --no-defaults migrate check "${@:2}"; }
both="blocker:conversion:line blocker:conversion:whole blocker:conversion:wide"

expect "a server is not ready" ctl_exits 1 1 migrate check --json
lists "$both blocker:start: blocker:storage-engine:log,numbers warning:primary-key:log warning:storage-engine:item,part warning:xa:"
advice=$(jq -r '.findings[] | select(.level == "blocker") | .sql[]? + ";"' "$LS_WORK/ctl.out")
key=$(grep -o 'ADD row_id [A-Z_ ]*' "$LS_WORK/ctl.out")
must ctl_said "Change wide CHAR and VARCHAR columns to TEXT"

dump --all-databases | sed '1s/^/\xef\xbb\xbf/; s/$/\r/' | gzip >"$LS_WORK/all.sql.gz"
expect "nor is its dump, with a BOM, CRLF and gzip" checks 1 --json "$LS_WORK/all.sql.gz"
lists "$both blocker:storage-engine:log,numbers note:storage-engine:item,part warning:accounts: warning:primary-key:log"

expect "the advice works" sql 1 "$advice ALTER TABLE shop.log $key; SET GLOBAL init_connect = '';
    ALTER TABLE shop.wide $(printf 'MODIFY c%s TEXT, ' $(seq 50)) FORCE"
expect_same "  and keeps the rows" "1.1,1.2,2.1 7" "$(sql 1 "SELECT GROUP_CONCAT(id, '.', n ORDER BY id, n) FROM shop.line; SELECT * FROM shop.whole" | xargs)"
must sql 1 "CREATE USER reader; GRANT SELECT ON *.* TO reader"
expect "the server is ready, for an account that only reads" ctl_exits 0 1 migrate check --json --user=reader
lists "warning:storage-engine:item,line,part,wide warning:xa:"
advice=$(jq -r '.findings[].sql[]? + ";"' "$LS_WORK/ctl.out")
expect "and so is a dump without USE, from standard input with zstd" checks 0 --json - < <(dump shop | zstd -q)
lists "note:storage-engine:item,line,part,wide"
expect "its tables can be converted" sql 1 "$advice"

cat >"$LS_WORK/export.sql" <<'SQL'
SET @@GLOBAL.GTID_PURGED='';
CREATE TABLE `a b` (id INT NOT NULL, n INT NOT NULL) ENGINE=MyISAM;
CREATE TABLE new (id INT PRIMARY KEY) COLLATE utf8mb4_of_mysql;
DELIMITER $$
CREATE PROCEDURE p() BEGIN DO 1; CREATE TABLE later (a INT NOT NULL) ENGINE=CSV; END $$
DELIMITER ;
ALTER TABLE `a b` ADD PRIMARY KEY (id, n);
ALTER TABLE `a b` MODIFY n INT NOT NULL AUTO_INCREMENT;
INSERT INTO new VALUES ('cut
SQL
expect "an export adds its keys at the end" checks 1 "$LS_WORK/export.sql"
for said in 'ALTER TABLE `a b` ADD KEY \(`n`\);' 'Line 1: .* rejects' 'Line 3: .* rejects' 'Line 9: The dump ends inside a quote'; do
    expect "  $said" ctl_said "$said"
done
expect "  and no more" eval '[ "$(grep -c "^[a-z]*: " "$LS_WORK/ctl.out")" = 4 ]'

iconv -t UTF-16 "$LS_WORK/export.sql" >"$LS_WORK/utf16.sql"
expect "UTF-16 is named" eval 'checks 3 "$LS_WORK/utf16.sql" && ctl_said UTF-16'
expect "a missing file is named" eval 'checks 3 "$LS_WORK/none.sql" && ctl_said "none.sql.*No such file"'
expect "an empty dump is not ready" eval 'checks 3 - </dev/null && ctl_said "no SQL statements"'
for packer in gzip zstd; do
    $packer <"$LS_WORK/export.sql" | head -c -9 >"$LS_WORK/cut"
    expect "nor is one in $packer that is cut short" eval 'checks 3 "$LS_WORK/cut" && ctl_said "unexpected end of file"'
done
