# restore --table 'DB.*' brings a dropped database back with all its objects as they were, fires nothing, overwrites nothing, and
# names what it leaves out. A name that cannot match fails before the copy. undo's advice leads there.
# shellcheck disable=SC2016 # backticks quote names
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
NODE_CNF=$'event_scheduler=ON\nlog_bin_trust_function_creators=1'
test_begin
must cluster_start 2
archive=file://$LS_WORK/bucket
printf '[lockstepctl]\narchive-dir=%s\n' "$archive" >>"$(node_dir 1)/my.cnf"
odd='`vidéo ``x.y`'
restores() { exits_with "$1" connected 1 restore --before "$mistake" --yes "${@:2}"; }
on_second() { sql 2 "SET wsrep_sync_wait = 15, NAMES utf8mb4; $1"; }
archived() { connected 1 archive --once >/dev/null && connected 1 log --from "$archive" --seqno "$(status 1 wsrep_last_committed)" >/dev/null; }
commits_mistake() { mistake=$(($(status 1 wsrep_last_committed) + 1)) && sql 1 "SET NAMES utf8mb4; $1" && eventually archived; }
ours="IN ('films', 'vidéo \`x.y')"
state() {
    on_second "$(on_second "SELECT CONCAT('SHOW CREATE TABLE ', name, ';', IF(table_type = 'SEQUENCE', CONCAT('SHOW CREATE SEQUENCE ', name),
            CONCAT('SELECT * FROM ', name, ' ORDER BY 1')), ';')
        FROM (SELECT table_type, CONCAT('\`', REPLACE(table_schema, '\`', '\`\`'), '\`.\`', REPLACE(table_name, '\`', '\`\`'), '\`') AS name
            FROM information_schema.tables WHERE table_schema $ours) t ORDER BY 1")
        SELECT * FROM information_schema.schemata WHERE schema_name $ours ORDER BY 2;
        SELECT trigger_name, event_object_table, action_order, action_statement, definer, sql_mode, character_set_client, collation_connection,
            database_collation FROM information_schema.triggers WHERE trigger_schema $ours ORDER BY 1;
        SELECT name, type, sql_data_access, is_deterministic, security_type, HEX(param_list), returns, HEX(body), definer, sql_mode, comment,
            character_set_client, collation_connection, db_collation, aggregate FROM mysql.proc WHERE db $ours ORDER BY 1, 2;
        SELECT name, HEX(body), definer, execute_at, interval_value, interval_field, starts, ends, on_completion, sql_mode, comment, time_zone,
            character_set_client, collation_connection, db_collation FROM mysql.event WHERE db $ours ORDER BY 1" | sed 's/ AUTO_INCREMENT=[0-9]*//'
    sql 1 "SELECT name, status FROM mysql.event ORDER BY 1"
}
is_as_before() { diff <(echo "$before") <(state) | cut -c 1-400 | head -n 20 | { ! grep .; }; }

must client 1 --default-character-set=utf8mb4 <<'SQL'
CREATE USER owner@localhost;
GRANT ALL ON films.* TO owner@localhost;
CREATE DATABASE films CHARSET latin1 COMMENT 'it''s for rent';
USE films;
CREATE SEQUENCE tickets START WITH 100 INCREMENT BY 0 NOCACHE;
CREATE TABLE language (id TINYINT UNSIGNED AUTO_INCREMENT PRIMARY KEY, name CHAR(20) NOT NULL);
CREATE TABLE film (id INT AUTO_INCREMENT PRIMARY KEY, title VARCHAR(99) CHARSET utf8mb4, year YEAR, language TINYINT UNSIGNED,
    rating ENUM('G', 'PG') DEFAULT 'G', features SET('Trailers', 'Scenes'), rate DECIMAL(4, 2) DEFAULT 4.99,
    changed TIMESTAMP DEFAULT CURRENT_TIMESTAMP ON UPDATE CURRENT_TIMESTAMP,
    CONSTRAINT film_language FOREIGN KEY (language) REFERENCES language (id) ON UPDATE CASCADE);
CREATE TABLE film_text (id INT PRIMARY KEY, title VARCHAR(99) CHARSET utf8mb4, FULLTEXT (title));
CREATE TABLE store (id INT PRIMARY KEY, manager INT, place POINT NOT NULL, SPATIAL KEY (place));
CREATE TABLE staff (id INT PRIMARY KEY, store INT, FOREIGN KEY (store) REFERENCES store (id));
ALTER TABLE store ADD FOREIGN KEY (manager) REFERENCES staff (id);
CREATE TABLE rental (id INT PRIMARY KEY DEFAULT NEXTVAL(tickets), film INT, FOREIGN KEY (film) REFERENCES film (id) ON DELETE CASCADE);
CREATE TABLE payment (id INT PRIMARY KEY, cents INT) PARTITION BY HASH (id) PARTITIONS 2;
CREATE TABLE aux (id INT AUTO_INCREMENT PRIMARY KEY);
CREATE DEFINER = owner@localhost TRIGGER ins_film AFTER INSERT ON film FOR EACH ROW INSERT INTO film_text VALUES (NEW.id, NEW.title);
CREATE TRIGGER counts AFTER INSERT ON film FOR EACH ROW PRECEDES ins_film INSERT INTO aux VALUES ();
CREATE FUNCTION shout(word VARCHAR(9)) RETURNS VARCHAR(20) DETERMINISTIC RETURN CONCAT(UPPER(word), '!');
INSERT INTO language VALUES (1, 'Français');
INSERT INTO film (id, title, year, language) SELECT seq, CONCAT('😀 ', seq), 2006, 1 FROM seq_1_to_20;
INSERT INTO store VALUES (1, NULL, POINT(1, 2));
INSERT INTO staff VALUES (1, 1);
UPDATE store SET manager = 1;
INSERT INTO payment SELECT seq, seq FROM seq_1_to_9;
SQL
must exits_with 0 connected 1 backup
expect "backup names its steps" ctl_said "^Copying the database, about"
must client 1 --default-character-set=utf8mb4 --comments <<'SQL'
USE films;
ALTER DATABASE films COLLATE utf8mb4_bin;
INSERT INTO rental (film) VALUES (1);
INSERT INTO rental (film) VALUES (2);
CREATE DATABASE `vidéo ``x.y` COLLATE utf8mb4_unicode_ci;
CREATE TABLE `vidéo ``x.y`.`*` (id INT PRIMARY KEY, film INT, FOREIGN KEY (film) REFERENCES films.film (id));
INSERT INTO `vidéo ``x.y`.`*` VALUES (1, 3);
CREATE ALGORITHM = MERGE DEFINER = owner@localhost SQL SECURITY INVOKER VIEW z_list AS SELECT id, title FROM film WHERE id < 9 WITH CHECK OPTION;
CREATE VIEW `vidéo ``x.y`.`m ``é` AS SELECT z.id, films.shout('é') AS word FROM films.z_list z;
CREATE VIEW a_top AS SELECT l.id, GROUP_CONCAT(m.word ORDER BY m.id SEPARATOR ', ') AS words FROM language l, `vidéo ``x.y`.`m ``é` m GROUP BY l.id;
CREATE VIEW cycle_b AS SELECT '`films`.`cycle_a`' AS looks_like_it;
CREATE VIEW cycle_a AS SELECT * FROM cycle_b;
CREATE VIEW cycle_c AS SELECT * FROM cycle_a;
SET time_zone = '+05:30';
CREATE DEFINER = owner@localhost EVENT nightly ON SCHEDULE EVERY 1 DAY STARTS NOW() - INTERVAL 1 HOUR COMMENT 'é' DO INSERT INTO aux VALUES ();
CREATE EVENT paused ON SCHEDULE EVERY 1 SECOND DISABLE DO INSERT INTO aux VALUES ();
CREATE EVENT `vidéo ``x.y`.once ON SCHEDULE AT NOW() + INTERVAL 1 YEAR DO INSERT INTO films.aux VALUES ();
DELIMITER //
CREATE DEFINER = owner@localhost PROCEDURE shout(IN n INT, OUT total INT) READS SQL DATA SQL SECURITY INVOKER COMMENT 'it''s a name twice'
BEGIN
    -- a comment; with a semicolon
    SELECT COUNT(*) INTO total FROM film WHERE id < n;
END//
CREATE AGGREGATE FUNCTION tally(x INT) RETURNS INT DETERMINISTIC BEGIN
    DECLARE n INT DEFAULT 0; DECLARE CONTINUE HANDLER FOR NOT FOUND RETURN n; LOOP FETCH GROUP NEXT ROW; SET n = n + 1; END LOOP;
END//
SET sql_mode = 'ANSI_QUOTES,NO_BACKSLASH_ESCAPES,PIPES_AS_CONCAT'//
CREATE FUNCTION "odd ""name"() RETURNS TEXT DETERMINISTIC RETURN 'a\' || 'b'//
SET sql_mode = ORACLE//
CREATE PACKAGE tools AS FUNCTION one RETURN INT; END//
CREATE PACKAGE BODY tools AS FUNCTION one RETURN INT AS BEGIN RETURN 1; END; END//
SET sql_mode = DEFAULT, NAMES utf8mb3//
CREATE TRIGGER smiles BEFORE UPDATE ON film_text FOR EACH ROW SET NEW.title = _utf8mb4'😀'//
CREATE FUNCTION smile() RETURNS TEXT DETERMINISTIC RETURN _utf8mb4'😀'//
SQL
iconv -f utf8 -t latin1 <<'SQL' | must client 1 --default-character-set=latin1
USE films;
CREATE FUNCTION `café`(`thé` ENUM('é')) RETURNS TEXT DETERMINISTIC COMMENT 'crème' RETURN CONCAT('à', `thé`);
CREATE VIEW vue AS SELECT 'à' AS `clé`, shout('é') AS word;
CREATE EVENT `soirée` ON SCHEDULE EVERY 1 YEAR STARTS NOW() + INTERVAL 1 DAY COMMENT 'crème' DO SET @a = 'à';
CREATE TRIGGER `déclic` BEFORE UPDATE ON language FOR EACH ROW SET NEW.name = 'à';
SQL
before=$(state 2>&1)
must eval '! grep ^ERROR <<<"$before"'
must commits_mistake "DROP DATABASE $odd; DROP DATABASE films"

say "  what cannot match"
for wrong in 'flims.*' 'flims.film'; do
    expect "$wrong is refused" restores 4 --table "$wrong"
    expect "before anything is copied" eval "ctl_said 'there was no .*lacks it, and no statement' && ! grep -q Copying '$LS_WORK/ctl.err'"
done
for wrong in 'films.f*' '*.*' '*' 'fil*.*'; do expect "$wrong is no pattern" restores 2 --table "$wrong"; done
expect "the server's own is refused" restores 4 --table 'mysql.*'
expect "so is a table beside its database" restores 4 --table 'films.*' --table films.film
expect "a dry run" restores 0 --table 'films.*' --dry-run
expect_same "creates nothing" 0 "$(on_second "SELECT COUNT(*) FROM information_schema.schemata WHERE schema_name $ours")"

say "  two dropped databases"
expect "undo cannot do it" exits_with 4 connected 1 undo $((mistake + 1)) --yes
expect "and names the restore, without a DIR" ctl_said "lockstepctl restore --before $((mistake + 1)) --table 'films\.\*'$"
expect "and no rows to print" eval "! grep -q 'log show' '$LS_WORK/ctl.err'"
must exits_with 4 connected 1 undo "$mistake" --yes
advice=$(sed -n 's/.*with: lockstepctl //p' "$LS_WORK/ctl.err")
must eval "exits_with 0 connected 1 $advice --table 'films.*' --yes"
expect "its advice restores them, step by step" ctl_said "^Replaying [0-9]+ transactions"
expect "the other node has all as it was, and no trigger or event has fired" eventually is_as_before
expect_same "the programs work" "1 4 F09F9880 àé" \
    "$(on_second "USE films; CALL shout(5, @n); SET sql_mode = ORACLE; SELECT tools.one(), @n, HEX(smile()), café('é')" | xargs)"
expect "the sequence goes on" [ "$(on_second "SELECT NEXTVAL(films.tickets) > MAX(id) FROM films.rental")" = 1 ]

say "  what exists, and what cannot come back"
must sql 1 "USE films; CREATE TABLE versions (id INT PRIMARY KEY, s BIGINT UNSIGNED AS ROW START, e BIGINT UNSIGNED AS ROW END,
    PERIOD FOR SYSTEM_TIME (s, e)) WITH SYSTEM VERSIONING; CREATE VIEW of_versions AS SELECT * FROM versions;
    CREATE EVENT missed ON SCHEDULE AT NOW() + INTERVAL 4 SECOND DO INSERT INTO aux VALUES ()"
must commits_mistake "USE films; DROP EVENT missed; DROP VIEW of_versions, a_top; DROP TABLE versions, payment, rental; DROP FUNCTION tally;
    DELETE FROM aux; CREATE OR REPLACE VIEW cycle_c AS SELECT 2 AS two; CREATE TABLE newer (id INT PRIMARY KEY)"
expect "one table comes back" restores 0 --table films.rental --json
expect "and what else is gone is named" ctl_json "[o['name'] for o in j['missing']] ==
    ['films.payment', 'films.versions', 'films.tally', 'films.a_top', 'films.of_versions', 'films.missed']"
expect "also in a warning" ctl_said "also had .*restores all that is missing"
expect "the rest comes back in part" restores 1 --table 'films.*' --json
expect "and each object that is not as it was is named" ctl_json "sorted(o['name'] for o in j['not_restored']) ==
    ['films.aux', 'films.cycle_c', 'films.missed', 'films.of_versions', 'films.versions']
    and [t['name'] for t in j['tables']] == ['films.payment'] and [o['name'] for o in j['objects']] == ['films.tally', 'films.a_top']"
expect_same "nothing was overwritten, and the event has not fired" "0 2 DISABLED" \
    "$(sql 1 "USE films; SELECT COUNT(*) FROM aux; SELECT two FROM cycle_c; SELECT status FROM mysql.event WHERE name = 'missed'" | xargs)"
expect "--replace overwrites" restores 1 --table 'films.*' --replace
expect "but drops nothing newer" sql 1 "DROP TABLE films.newer; DROP EVENT films.missed"
expect "all is as it was" eventually is_as_before

say "  a directory of backups knows its tables"
must backs_up 0 1
expect "its backup names its steps too" ctl_said "^Preparing the backup"
must archive_all 1
in_directory() { exits_with "$1" connected 1 restore "$LS_WORK/archive" --to latest --dry-run "${@:2}"; }
expect "a misspelt table is refused by the plan" in_directory 4 --table films.flim
expect "odd names are found" in_directory 0 --table films.aux --table "$odd.\`*\`" --replace
expect "the nodes are equal" ctl_exits 0 1 verify
must eventually archived
expect "and a backup test crosses all those restores" exits_with 0 connected 1 backup test
expect "step by step" ctl_said "^Starting a temporary server"
