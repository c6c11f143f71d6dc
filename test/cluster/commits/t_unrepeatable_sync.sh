# At any innodb_flush_log_at_trx_commit, the origin and the appliers write InnoDB's redo log for each write-set that is not known to be
# safe to apply twice. Other write-sets do not cause that.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=scripts/lib/session.sh
. "$(dirname "$0")/../../scripts/lib/session.sh"
NODE_CNF="log-bin=bin
log-slave-updates
innodb-flush-log-at-timeout=2700
innodb-stats-persistent=OFF"
NODE_OPTIONS+="cluster.managed=no;"
without_switch
other_engines keep
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE d; USE d; CREATE SEQUENCE s NOCACHE INCREMENT BY 0;
    CREATE TABLE top (id INT PRIMARY KEY, n INT); CREATE TABLE plain LIKE top; CREATE TABLE strict LIKE top; CREATE TABLE fired LIKE top;
    CREATE TABLE leaf (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES plain (id) ON DELETE CASCADE);
    CREATE TABLE middle (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES top (id) ON DELETE CASCADE);
    CREATE TABLE doc (id INT PRIMARY KEY, s INT, w TEXT, FULLTEXT (w), FOREIGN KEY (id) REFERENCES middle (id) ON DELETE CASCADE,
        FOREIGN KEY (s) REFERENCES strict (id));
    CREATE TABLE audit (id INT) ENGINE=MyISAM; CREATE TRIGGER a AFTER INSERT ON fired FOR EACH ROW INSERT INTO audit VALUES (NEW.id);
    $(printf 'INSERT INTO %s (id) SELECT seq FROM seq_1_to_100;' top plain strict leaf middle)
    INSERT INTO doc SELECT seq, NULL, 'apple' FROM seq_1_to_100"

stamp() { stat -c %y "$(node_dir "$1")/data/ib_logfile0"; }
# redo_is written|spared STATEMENT: on both nodes, in most of five runs. The statement has the number of its run in @i.
redo_is() {
    local run i before=() count=(0 0 0)
    for run in {1..5}; do
        for i in 1 2; do before[i]=$(stamp "$i"); done
        sql 1 "USE d; SET @i = $((base + run)); $2" && sql 2 "SET wsrep_sync_wait = 1; SELECT 1 FROM d.top WHERE 0" || return 1
        for i in 1 2; do [ "${before[i]}" = "$(stamp "$i")" ] || count[i]=$((count[i] + 1)); done
    done
    base=$((base + 5))
    say "    written ${count[1]} and ${count[2]} times"
    if [ "$1" = written ]; then ((count[1] == 5 && count[2] == 5)); else ((count[1] <= 2 && count[2] <= 2)); fi
}
base=0

expect "an update of a full-text table" redo_is written "UPDATE doc SET w = 'banana' WHERE id = @i"
expect "a REPLACE in it" redo_is written "REPLACE INTO doc VALUES (@i, NULL, 'cherry')"
expect "a deletion from it" redo_is written "DELETE FROM doc WHERE id = @i"
expect "not an insert into it" redo_is spared "INSERT INTO doc VALUES (@i - 5, NULL, 'cherry')"
expect "nor an update of another column" redo_is spared "UPDATE doc SET s = 100, w = w WHERE id = @i"
expect "a cascade that reaches it through another table" redo_is written "DELETE FROM top WHERE id = @i"
expect "a stream" redo_is written "SET wsrep_trx_fragment_size = 1; UPDATE doc SET w = 'banana' WHERE id = @i"
expect "a trigger's MyISAM row" redo_is written "INSERT INTO fired VALUES (@i, 0)"
expect "not a cascade into a plain table" redo_is spared "DELETE FROM plain WHERE id = @i"
expect "nor an update that starts no cascade" redo_is spared "UPDATE top SET n = 1 WHERE id = @i"
expect "nor a parent of the full-text table without a cascade" redo_is spared "DELETE FROM strict WHERE id = @i"
expect "nor a sequence" redo_is spared "INSERT INTO plain VALUES (1000 + @i, NEXTVAL(s))"
must sql 1 "ALTER TABLE d.leaf ADD w TEXT, ADD FULLTEXT (w)"
expect "the same cascade, once the child has such an index" redo_is written "DELETE FROM plain WHERE id = @i"

# The victim has only locked the row that node2 changes, so it is certified and then replayed.
has_replicated() { [ "$(status 1 wsrep_replicated)" -gt "$1" ]; }
for name in gate victim; do must session_open $name 1; done
must is_silent session gate "LOCK TABLES d.strict WRITE"
must is_silent session victim "BEGIN; SELECT n INTO @n FROM d.top WHERE id = 99 FOR UPDATE; UPDATE d.leaf SET w = 'plum' WHERE id = 99"
must sql 2 "BEGIN; INSERT INTO d.strict VALUES (1000, 0); UPDATE d.top SET n = 5 WHERE id = 99; COMMIT"
sent=$(status 1 wsrep_replicated)
session_send victim COMMIT
must wait_until 30 has_replicated "$sent"
last=$(stamp 1)
must is_silent session gate "UNLOCK TABLES"
must is_silent session_answer victim
expect_same "a transaction is replayed" 1 "$(status 1 wsrep_local_replays)"
expect_different "  and written" "$last" "$(stamp 1)"
