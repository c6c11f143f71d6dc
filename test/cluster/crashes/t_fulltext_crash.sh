# After kill -9 of all nodes, full-text searches find the last updated rows. If the crash may have interrupted such a commit,
# `status` names the table until the statement that it advises has rebuilt it.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
NODE_CNF="innodb-flush-log-at-trx-commit=1"
test_begin
must with_plugin
must cluster_start 2
must sql 1 "CREATE DATABASE d; USE d; CREATE TABLE tag (w VARCHAR(20) PRIMARY KEY); CREATE TABLE held (id INT PRIMARY KEY);
    CREATE TABLE other (id INT PRIMARY KEY, w TEXT, FULLTEXT (w));
    CREATE TABLE \`a-b\` (id INT PRIMARY KEY, w VARCHAR(20), KEY k (w), FULLTEXT (w),
        FOREIGN KEY (w) REFERENCES tag (w) ON UPDATE CASCADE);
    INSERT INTO tag VALUES ('apple'), ('banana'); INSERT INTO \`a-b\` VALUES (1, 'apple'), (2, 'apple'), (3, 'apple')"

found() { sql "$1" "SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM d.\`a-b\` WHERE MATCH (w) AGAINST ('$2')"; }
crash_all() {
    kill -KILL "$(node_pid 1)" "$(node_pid 2)"
    for i in 1 2; do node_kill "$i"; done
    for i in 1 2; do node_launch "$i"; done
    for i in 1 2; do must node_wait "$i"; done
}
repair_is() { [ "$(status "$1" lockstep_fulltext_repair)" = "$2" ]; }

must sql 1 "UPDATE d.\`a-b\` SET w = 'banana'"
must found 2 banana >/dev/null
crash_all
for i in 1 2; do
    expect_same "node$i finds the updated rows" 3 "$(found "$i" banana)"
    expect "  and names no table" repair_is "$i" ""
done

# The applier of node2 waits for a lock, so node2 cannot tell after its crash how far it had come.
sql 2 "SET wsrep_on = OFF; LOCK TABLES d.held READ; SELECT SLEEP(600)" >/dev/null 2>&1 &
sleeps() { sql 2 "SHOW PROCESSLIST" | grep -q 'SELECT SLEEP'; }
must wait_until 30 sleeps
must sql 1 "BEGIN; INSERT INTO d.held VALUES (1); UPDATE d.tag SET w = 'cherry' WHERE w = 'banana'; COMMIT"
must wait_until 30 applier_waits_for_lock 2
crash_all
repair="ALTER TABLE \`d\`.\`a-b\` FORCE;"
expect_same "node1 finds the rows that a cascade has updated" 3 "$(found 1 cherry)"
expect "  and names no table" repair_is 1 ""
expect "node2 names the table of the cascade, and no other" repair_is 2 "$repair"
must node_stop 2
must node_start 2
expect "also after a restart" wait_until 10 repair_is 2 "$repair"
expect "status warns" ctl_exits 1 1 status
expect "  with the statement" ctl_said "node2: has a full-text index that a crash may have damaged.*$repair"
must sql 1 "$repair"
expect "the rebuild ends the report" wait_until 10 repair_is 2 ""
expect_same "and node2 finds the rows" 3 "$(found 2 cherry)"
