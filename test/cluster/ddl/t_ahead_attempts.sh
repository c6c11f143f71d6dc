# The last step of a build meets sessions of several kinds under writers. Its failed attempts cost no node its work, a row or a GTID.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ahead.sh
. "$(dirname "$0")/lib/ahead.sh"
NODE_CNF=$'log-bin\nlog-slave-updates\nwsrep-gtid-mode=ON\nwsrep-gtid-domain-id=7'
ahead_begin
must cluster_start 3
must keys_table 1 t.k
must model_start 5000
must ahead_column
log_mark 1 2 3

attempts() { grep -c "has not got the lock on its table" "$(node_dir 1)/error.log"; }
has_attempts() { [ "$(attempts)" -ge "$1" ]; }
for statement in "ALTER TABLE t.m ADD INDEX wanted (v)" "OPTIMIZE TABLE t.m"; do
    before=$(attempts)
    must ahead_meets 1 "BACKUP LOCK t.m" "$statement"
    expect "$statement: an attempt gives up" wait_until 30 has_attempts $((before + 1))
    expect "  commits go on" commits_go_on 1 2 3
    if [[ $statement = ALTER* ]]; then # a rebuild with an index on a virtual column stops the table's writers
        expect "  those of the table too" model_grows 1 2 3
        expect "  it tries again by itself" wait_until 30 has_attempts $((before + 2))
    fi
    session_close holder
    expect "  and succeeds in the end" ahead_succeeds
done

must ahead_meets 1 "BACKUP LOCK t.m" "ALTER TABLE t.m COMMENT 'never', $BY_COPY"
expect "KILL is accepted during an attempt" sql 1 "KILL QUERY $(ahead_id 1)"
expect "  and ends the statement" ahead_fails "^ERROR 1317"
session_close holder
must is_tidy 1 2 3
must ahead_meets 1 "BACKUP LOCK t.m" "SET lock_wait_timeout = 2; ALTER TABLE t.m COMMENT 'never', $BY_COPY"
expect "lock_wait_timeout ends the wait" ahead_fails "^ERROR 1205"
session_close holder
must is_tidy 1 2 3

must ahead_meets 2 "SET wsrep_on = OFF; BEGIN; SELECT 1 FROM t.m LIMIT 0" "ALTER TABLE t.m COMMENT 'copied', $BY_COPY"
expect "commits go on beside an unreplicated transaction" commits_go_on 1 2 3
expect "  which its node's log names" log_adds 2 "waits for the lock that connection [0-9]+ has on t.m"
session_close holder
expect "  and the statement succeeds afterwards" ahead_succeeds
expect "every node has the acknowledged rows" model_holds

must sql 1 "CREATE TABLE t.p (id INT PRIMARY KEY) SELECT DISTINCT n AS id FROM t.m"
for i in 1 2; do
    slow 1 2
    must ahead_launch 1 "ALTER TABLE t.m ADD CONSTRAINT up$i FOREIGN KEY (n) REFERENCES t.p (id), LOCK=SHARED"
    must all_build 1 2
    sql $i "LOCK TABLES t.m READ, t.p WRITE" 2>/dev/null &
    holder=$!
    sleep 0.5
    fast
    expect "a session on node$i that has the table and waits for the build is no deadlock" ahead_succeeds
    wait "$holder"
done

expect "no node has a change that failed" lacks never 1 2 3
expect "the definitions are equal" defined_alike t.m 1 2 3
expect "no node has done the work in the order" all_were_built 1 2 3
must takes_writes 1
must tables_equal "1 2 3" t.k
for i in 2 3; do expect_same "node$i has the same GTID" "$(sql 1 "SELECT @@gtid_binlog_pos")" "$(sql $i "SELECT @@gtid_binlog_pos")"; done
expect "nothing is left" is_tidy 1 2 3
