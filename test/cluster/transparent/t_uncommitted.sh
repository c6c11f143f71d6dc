# shellcheck shell=bash
# A converted table keeps the rows of a client that never commits, and gives one that takes it for InnoDB its rollbacks and foreign keys.
# shellcheck source=test/cluster/lib/transparent.sh
. "$(dirname "$0")/lib/transparent.sh"
test_begin
must with_plugin
must cluster_start 2
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE a (id INT PRIMARY KEY, v INT DEFAULT 0) ENGINE=MyISAM; CREATE TABLE b (id INT) ENGINE=Aria;
    CREATE TABLE raced (id INT PRIMARY KEY) ENGINE=MEMORY; CREATE TABLE plain (id INT PRIMARY KEY); CREATE TABLE held LIKE a;
    INSERT INTO a (id) VALUES (1), (2)"
on() { sql "$1" "SET wsrep_sync_wait = 15; DO (SELECT 1 FROM mysql.db LIMIT 1); USE t; $2"; }
says() { ctl_exits "$1" 1 status >/dev/null && ctl_said "$2" >/dev/null; }

mkfifo "$LS_WORK/daemon"
client 1 --unbuffered t <"$LS_WORK/daemon" &
daemon=$!
exec {input}>"$LS_WORK/daemon"
echo "SET autocommit = 0; INSERT INTO held (id) VALUES (1);" >&"$input"

must sql 1 "CREATE TABLE t.parent (id INT PRIMARY KEY) ENGINE=MyISAM"
expect "another connection can write a new table at once" sql 1 "INSERT INTO t.parent VALUES (1), (2)"
must on 1 "CREATE TABLE IF NOT EXISTS parent (id INT) ENGINE=MyISAM; CREATE TABLE child (id INT PRIMARY KEY, p INT) ENGINE=MyISAM;
    SELECT TABLE_NAME FROM information_schema.TABLES WHERE TABLE_SCHEMA = 't' AND TABLE_NAME = 'child' AND ENGINE <> 'InnoDB';
    INSERT INTO child VALUES (1, 1), (2, 2); ALTER TABLE child ADD FOREIGN KEY (p) REFERENCES parent (id) ON DELETE CASCADE; DELETE FROM parent WHERE id = 1"
expect_same "a migration's foreign key cascades" 2 "$(on 2 "SELECT id FROM child")"
if has_patches; then
    must on 1 "CREATE TABLE loose (id INT PRIMARY KEY, p INT) ENGINE=MyISAM; ALTER TABLE loose ADD FOREIGN KEY (p) REFERENCES parent (id) ON DELETE CASCADE"
    expect "  but not that of a session that cannot know of the conversion" on 2 "INSERT INTO loose VALUES (1, 99)"
fi
must on 1 "SET autocommit = 0; CREATE TABLE later (id INT PRIMARY KEY) ENGINE=MyISAM; ALTER TABLE later ADD v INT; INSERT INTO later (id) VALUES (1)"
has_later() { [ "$(on 2 "SELECT id FROM later")" = 1 ]; }
expect "DDL does not count as a COMMIT of its session" wait_until 20 has_later
must on 1 "ALTER TABLE child ENGINE=InnoDB; DO 0"
expect_same "ENGINE=InnoDB removes the label" "child 0 parent 1" "$(on 2 "SELECT TABLE_NAME, CREATE_OPTIONS LIKE '%avg_row_length%'
    FROM information_schema.TABLES WHERE TABLE_SCHEMA = 't' AND TABLE_NAME IN ('child', 'parent') ORDER BY 1" | xargs)"

expect "each end of a session keeps its rows, or counts their loss" /usr/bin/python3 "$LS_ROOT/test/cluster/transparent/uncommitted.py" \
    "$(node_dir 1)/sock" "$(node_dir 2)/sock" "$([ "$(status 1 lockstep_server_mode)" = unpatched ] && echo un)patched"
expect "a loss is logged" log_says 1 "has ended without a commit, so its changes of t.a are lost"
expect "status names the table and the cure" says 1 "has lost rows.* in t\.[a-z]*, .*turn its autocommit on"
expect "and a client that stays" wait_until 30 says 1 "t.held, by connection [0-9]*\. No other connection sees"
exec {input}>&-
wait "$daemon"
has_come() { [ "$(on 2 "SELECT id FROM held")" = 1 ]; }
expect "whose rows come when it leaves" eventually has_come
if [ "$(sql 1 "SELECT @@log_bin")" = 1 ]; then
    expect "  and are in its node's binary log" grep -q "(t.held)" <<<"$(sql 1 "SHOW BINLOG EVENTS IN '$(sql 1 "SHOW MASTER STATUS" | cut -f1)'")"
fi
must on 1 "ALTER TABLE a AVG_ROW_LENGTH=0; ALTER TABLE raced AVG_ROW_LENGTH=0"
expect "the printed statement ends the report" eventually ctl_exits 0 1 status
expect "verify finds the nodes equal" ctl_exits 0 1 verify
