# Tables are built ahead under writers on all nodes. Every node ends with exactly the acknowledged rows, and each binary log has each
# statement once, under the same GTID. Other DDL on the table waits, and a row that does not fit fails the statement everywhere.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ahead.sh
. "$(dirname "$0")/lib/ahead.sh"
NODE_CNF=$'log-bin\nlog-slave-updates\nwsrep-gtid-mode=ON\nwsrep-gtid-domain-id=7\nwsrep-slave-threads=2'
ahead_begin
must cluster_start 3
must keys_table 1 t.k
must model_start "$AHEAD_ROWS"
must ahead_column
log_mark 1 2 3

slow 1 2 3
must ahead_launch 1 "CREATE INDEX v ON t.m (v)"
expect "writers of the table go on beside an index" model_grows 1 2 3
sql 3 "ALTER TABLE t.m DROP INDEX v" &
second=$!
expect "DDL on another table goes on" sql_within 20 2 "ALTER TABLE t.k FORCE"
expect "  and so does a view on this one" sql_within 20 2 "CREATE VIEW t.w AS SELECT id FROM t.m"
must sql 2 "SET GLOBAL wsrep_slave_threads = 4"
fast
expect "the index is built" ahead_succeeds
expect "  and a second statement has waited for it" wait "$second"

slow 1 2 3
must ahead_launch 2 "ALTER TABLE t.m MODIFY n BIGINT NOT NULL, ADD twice BIGINT DEFAULT (id * 2) INVISIBLE, ADD at DATETIME(6) DEFAULT NOW(6) INVISIBLE"
must all_build 1 2 3
expect "a copy stops no other table" takes_writes 1 2 3
! is_online_copy || expect "  nor its own, on this server" model_grows 1 2 3
fast
expect "  and succeeds" ahead_succeeds
for statement in "OPTIMIZE TABLE t.m" "ALTER TABLE t.m ADD UNIQUE u (id, n)" "ALTER TABLE t.m ROW_FORMAT=COMPACT, LOCK=SHARED"; do
    must model_grows 1 2 3
    expect "$statement" sql 3 "$statement"
done
expect "every node has the acknowledged rows" model_holds
expect "  with equal new columns" rows_alike "1 2 3" "twice, at"

slow 1 2 3
must ahead_launch 1 "ALTER TABLE t.m COMMENT 'never', $BY_COPY"
must all_build 3 1 2
expect "ddl.cancel works on any node" sql 3 "SET GLOBAL wsrep_provider_options = 'ddl.cancel=$(build_seqno 3)'"
expect "  and the client is told" ahead_fails "^ERROR 1317.*it was cancelled.*No node has changed"
expect "max_statement_time ends a build" refused 1969 1 "SET max_statement_time = 5; ALTER TABLE t.m COMMENT 'never', $BY_COPY"

fast
must sql 1 "UPDATE t.m SET s = id"
must rows_alike "1 2 3"
slow 3
must ahead_launch 1 "ALTER TABLE t.m ADD UNIQUE never (s), ADD INDEX (v)"
must wait_until 60 part_is 1 1 ready
expect "a duplicate can be written before the key exists" sql 2 "INSERT INTO t.m (id, n, s) VALUES (-1, 0, 'same'), (-2, 0, 'same')"
fast
expect "  and fails the statement" ahead_fails "^ERROR .*1062"
expect "an old duplicate gets the server's own error" refused 1062 2 "ALTER TABLE t.m ADD UNIQUE never (s)"
expect "no node has any of these changes" lacks never 1 2 3

must sql 1 "CREATE TABLE t.parent (id BIGINT PRIMARY KEY, x INT) SELECT DISTINCT n AS id FROM t.m"
must sql 1 "CREATE TABLE t.child (id SERIAL, m INT, FOREIGN KEY (m) REFERENCES t.m (id) ON DELETE CASCADE)"
slow 1 2 3
must ahead_launch 1 "ALTER TABLE t.m ADD CONSTRAINT up FOREIGN KEY (n) REFERENCES t.parent (id)"
must all_build 1 2 3
expect "writers of a new parent wait" refused 1205 2 "SET lock_wait_timeout = 1; DELETE FROM t.parent"
expect "  and no others" takes_writes 1 2 3
for i in 1 2 3; do expect "  nor those of a child" sql_within 20 $i "INSERT INTO t.child (m) VALUES (-1)"; done
fast
expect "  until the foreign key is there" ahead_succeeds
expect "  and holds" refused 1451 3 "DELETE FROM t.parent"

# The GTID and the text of each statement on t.m.
logged() {
    for file in $(ask "$1" "SHOW BINARY LOGS" | grep -oE '[^ ]+\.[0-9]{6}'); do sql "$1" "SHOW BINLOG EVENTS IN '$file'"; done |
        awk -F '\t' '$3 == "Gtid" { split($6, g, " ") } $3 == "Query" && match($6, /(ALTER TABLE|OPTIMIZE TABLE|INDEX v ON) t.m.*/) { print g[2], substr($6, RSTART) }'
}
expect_same "the binary log has the eight statements" 8 "$(logged 1 | wc -l)"
for i in 2 3; do expect_same "  and so has that of node$i" "$(logged 1)" "$(logged $i)"; done
expect "no node has done the work in the order" all_were_built 1 2 3
expect "the definitions are equal" defined_alike t.m 1 2 3
expect "nothing is left" is_tidy 1 2 3
