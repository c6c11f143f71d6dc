# A simple autocommit write makes no causal wait. Any other does, and so does one that changes nothing or fails.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must with_plugin
node_options "read.mode=quorum"
must cluster_start 3
must sql 1 "CREATE DATABASE t; USE t;
    CREATE TABLE r (id INT PRIMARY KEY, u VARCHAR(9) UNIQUE, k INT, n INT NOT NULL DEFAULT 0, KEY (k));
    CREATE TABLE pair (a INT, b CHAR(3), n INT, PRIMARY KEY (a, b)); CREATE TABLE ids (id SERIAL);
    CREATE TABLE child (id INT PRIMARY KEY, a INT, b CHAR(3), FOREIGN KEY (a, b) REFERENCES pair (a, b));
    CREATE TABLE drawn (id INT PRIMARY KEY, n INT DEFAULT (@n)); CREATE TABLE keyless (n INT);
    CREATE TABLE fired (id INT PRIMARY KEY); CREATE TRIGGER g BEFORE INSERT ON fired FOR EACH ROW SET @n = 1;
    CREATE TABLE parts (id INT PRIMARY KEY) PARTITION BY HASH (id) PARTITIONS 2; CREATE VIEW v AS SELECT * FROM r;
    CREATE PROCEDURE p() UPDATE r SET n = n + 1 WHERE id = 1"
counters="SHOW GLOBAL STATUS WHERE Variable_name IN ('lockstep_unwaited_writes', 'lockstep_unwaited_repeats', 'wsrep_causal_reads')"

# growth STATEMENT: by how much it has raised the unwaited writes, their repetitions and the causal waits.
growth() {
    sql 1 "USE t; $counters; $1; $counters" |
        awk '{ name = tolower($1); grown[name] = $2 - grown[name] } END { print grown["lockstep_unwaited_writes"], grown["lockstep_unwaited_repeats"], grown["wsrep_causal_reads"] }'
}

if ! has_patches; then
    expect_same "without patches no write takes that path" "0 0 0" "$(growth "INSERT INTO r (id) VALUES (1)")"
    exit
fi
while read -r statement; do
    expect_same "no wait: $statement" "1 0 0" "$(growth "$statement")"
done <<'END'
INSERT INTO r (id, u, k) VALUES (1, 'a', 5), (2, 'é', 5)
INSERT INTO pair VALUES (1, 'a', 0), (1, 'b', 0), (2, 'a', 0)
INSERT INTO child VALUES (1, 2, 'a')
INSERT INTO ids VALUES (7)
UPDATE r SET n = n + 1 WHERE id = 1 AND n = 0
UPDATE r SET n = n + 1 WHERE u = 'é'
UPDATE pair SET n = 1 WHERE a = 1 AND b = 'b'
DELETE FROM child WHERE id = 1
END
while read -r statement; do
    expect_same "one wait: $statement" "0 0 1" "$(growth "$statement")"
done <<'END'
UPDATE r SET n = n + 1 WHERE id = 9
UPDATE r SET n = n WHERE id = 1
UPDATE r SET n = n + 1 WHERE id = 1 AND n = 99
UPDATE r SET n = n + 1 WHERE 1 = 0
UPDATE r SET n = n + 1 WHERE k = 5
UPDATE r SET n = n + 1 WHERE id > 1
UPDATE r SET n = (SELECT MAX(id) FROM ids) WHERE id = 1
UPDATE pair SET n = 2 WHERE a = 1
UPDATE v SET n = n + 1 WHERE id = 1
INSERT INTO ids VALUES (NULL)
INSERT INTO ids VALUES (20), (NULL)
INSERT IGNORE INTO r (id) VALUES (1), (3)
INSERT INTO drawn (id) VALUES (1)
INSERT INTO keyless VALUES (1)
INSERT INTO fired VALUES (1)
INSERT INTO parts VALUES (1)
CALL p()
SET autocommit = 0; DELETE FROM r WHERE id = 3; COMMIT
SET wsrep_retry_autocommit = 0; UPDATE r SET n = n + 1 WHERE id = 1
SET TRANSACTION ISOLATION LEVEL READ COMMITTED; UPDATE r SET n = n + 1 WHERE id = 1
END
expect_same "no id is lost to a repetition" "7 8 20 21" "$(sql 1 "SELECT id FROM t.ids" | xargs)"
expect "all nodes have the same rows" tables_equal "1 2 3" t.r t.pair t.ids

# A node that hears nothing of the others cannot know that a row is missing, or that it exists.
kill -STOP "$(node_pid 2)" "$(node_pid 3)"
sql 1 "INSERT INTO t.r (id) VALUES (1)" >"$LS_WORK/duplicate" 2>&1 &
duplicate=$!
missed=$(sql 1 "DELETE FROM t.r WHERE id = 9" 2>&1)
wait "$duplicate"
kill -CONT "$(node_pid 2)" "$(node_pid 3)"
expect "a miss is not believed without a quorum" grep -q "ERROR 1047" <<<"$missed"
expect "nor is a duplicate" grep -q "ERROR 1047" "$LS_WORK/duplicate"
