# Without patches an older dump replaces a converted table, utf8 means the same on all nodes, and generated columns get the session's time zone.
# shellcheck shell=bash source=test/cluster/lib.sh
export LOCKSTEP_SERVER_PATCHES=no
. "$(dirname "$0")/lib.sh"
other_engines refuse
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t"
on() { sql "$1" "SET wsrep_sync_wait = 15; DO (SELECT 1 FROM mysql.db LIMIT 1); USE t; $2"; }
both() { echo "$(on 1 "$1" | xargs)/$(on 2 "$1" | xargs)"; }
fails() { on 1 "$1" 2>&1 | grep -E "^ERROR $2" >/dev/null; }
engine() { both "SELECT engine FROM information_schema.tables WHERE table_schema = 't' AND table_name = '$1'"; }

must on 1 "CREATE TABLE u (c CHAR(3) CHARSET utf8 PRIMARY KEY)"
expect_same "utf8 has three bytes on all nodes" 9/9 "$(both "SELECT character_octet_length FROM information_schema.columns WHERE table_schema = 't' AND table_name = 'u'")"

# ---- dumps ----
settings="SELECT @@sql_log_bin, @@wsrep_on"
for options in "Aria PAGE_CHECKSUM=1 TRANSACTIONAL=1 ROW_FORMAT=PAGE" "MyISAM ROW_FORMAT=FIXED" MEMORY; do
    must on 1 "SET wsrep_on = OFF; CREATE OR REPLACE TABLE d (id INT PRIMARY KEY, v CHAR(3)) ENGINE=$options; INSERT INTO d VALUES (1, 'old')"
    must eval "mariadb-dump --no-defaults --user=root --socket='$(node_dir 1)/sock' t d >'$LS_WORK/d.sql'"
    must on 1 "CREATE OR REPLACE TABLE d (id INT PRIMARY KEY)"
    expect_same "a dump with $options loads, and leaves its session as it was" "1 1" "$(client 1 -N t <<<"$(<"$LS_WORK/d.sql")"$'\n'"$settings" | xargs)"
    expect_same "  as InnoDB, on all nodes" "InnoDB/InnoDB 1 old/1 old" "$(engine d) $(both "SELECT * FROM d")"
done
expect "a new table is still refused" fails "DROP TABLE d; CREATE TABLE d (id INT) ENGINE=Aria; CREATE TABLE e (id INT) ENGINE=Aria" "1180 .*other_engines"
expect "a wrong definition keeps its error" fails "DROP TABLE d; CREATE TABLE d (id INT, id INT) ENGINE=Aria" 1060
must on 1 "CREATE TABLE d (id INT); CREATE USER loader@localhost$IDENTIFIED; GRANT CREATE, DROP, INSERT ON t.* TO loader@localhost"
expect "one query can replace and fill a table" client 1 --user=loader --delimiter=// t -e "SET autocommit = 0, sql_mode = ANSI; DROP TABLE d; CREATE TABLE \"t\".\"d\" (id INT) ENGINE=MyISAM; INSERT INTO d VALUES (7); COMMIT"
expect_same "  on all nodes" "InnoDB/InnoDB 7/7" "$(engine d) $(both "SELECT * FROM d")"
conversions() { mariadb-binlog --no-defaults "$(dirname "$(sql "$1" "SELECT @@log_bin_basename")")"/*bin.0*[0-9] | grep -c "ALTER TABLE.*ENGINE=InnoDB"; }
expect_same "each binary log has the conversions" "5 5" "$(conversions 1) $(conversions 2)"

# ---- time zones ----
must eval "mariadb-tzinfo-to-sql /usr/share/zoneinfo/Europe/Berlin Berlin | client 1 mysql"
must on 1 "SET time_zone = '-07:00'; CREATE TABLE plain (id INT PRIMARY KEY, at TIMESTAMP NULL, twice INT AS (2 * id) STORED);
    CREATE TABLE z (id INT PRIMARY KEY, at TIMESTAMP NULL, hour INT AS (HOUR(at)) STORED)"
add() { echo "INSERT INTO ${2:-z} (id, at) VALUES ($1, '2024-07-01 12:00');"; }
hour() { both "SELECT hour FROM z WHERE id = $1"; }
id=0
for zone in DEFAULT "'+05:30'" "'-03:00'"; do
    id=$((id + 1))
    must on 1 "SET time_zone = $zone; $(add $id)"
    expect_same "a generated column is equal under time_zone=$zone" 12/12 "$(hour $id)"
done
expect "a named zone is refused" fails "SET time_zone = Berlin; $(add 10)" "1180 .*time_zone"
expect "and so are two zones" fails "BEGIN; SET time_zone = '+01:00'; $(add 10) SET time_zone = '+02:00'; $(add 11) COMMIT" "1180 .*time_zone"
expect_same "  and no node has changed" 3/3 "$(both "SELECT COUNT(*) FROM z")"
expect "a column that ignores the zone takes any" on 1 "SET time_zone = Berlin; $(add 1 plain)"
must on 1 "CREATE TABLE soft (id INT PRIMARY KEY, at TIMESTAMP NULL, live INT AS (IF(at IS NULL, 1, NULL)) VIRTUAL, UNIQUE (id, live),
    gone BOOL AS (id > 0 AND at IS NOT NULL) STORED);
    CREATE TABLE mixed (id INT PRIMARY KEY, at TIMESTAMP NULL, hour INT AS (IF(at IS NULL, 0, HOUR(at))) STORED)"
expect "and so does one that only asks whether a timestamp is NULL" on 1 "SET time_zone = Berlin; $(add 1 soft)"
expect "  unless it reads that too" fails "SET time_zone = Berlin; $(add 1 mixed)" "1180 .*time_zone"
expect "CREATE TABLE ... SELECT under a named zone is refused" fails "SET time_zone = Berlin; CREATE TABLE named (id INT PRIMARY KEY, at TIMESTAMP NULL, hour INT AS (HOUR(at)) STORED) SELECT id, at FROM plain" "1180 .*time_zone"
expect_same "  and no node has the table" / "$(engine named)"
must on 1 "SET time_zone = Berlin; CREATE TABLE dated (id INT PRIMARY KEY, at TIMESTAMP DEFAULT '2024-07-01 12:00') SELECT id FROM plain"
expect_same "a default in that zone is equal" 1719828000/1719828000 "$(both "SELECT UNIX_TIMESTAMP(DEFAULT(at)) FROM dated LIMIT 1")"
must on 1 "SET GLOBAL time_zone = Berlin"
must on 1 "$(add 12)"
expect_same "the global zone may have a name" 12/12 "$(hour 12)"
must on 1 "SET time_zone = '+04:00'; CREATE TABLE copy (id INT PRIMARY KEY, at TIMESTAMP NULL, hour INT AS (HOUR(at)) STORED) SELECT id, at FROM z"
expect "CREATE TABLE ... SELECT is equal" tables_equal "1 2" t.z t.copy
