# A full-text search on a joiner, and on a node that has crashed, finds the rows that follow a deletion of the table's newest ones.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
SST=mariabackup
must cluster_prepare 3
must node_start 1 --wsrep-new-cluster
must node_start 2
finds() { sql "$1" "SET wsrep_sync_wait = 1; SELECT GROUP_CONCAT(id ORDER BY id) FROM t.\`$2\` WHERE MATCH (title, body) AGAINST ('$3')"; }
must sql 1 "CREATE DATABASE IF NOT EXISTS t"
for table in 'a-b' kept; do
    must sql 1 "SET innodb_ft_enable_stopword = ON; CREATE TABLE t.\`$table\` (id INT PRIMARY KEY, title TEXT, body TEXT, FULLTEXT (title, body));
        INSERT INTO t.\`$table\` SELECT seq, 'older', CONCAT('word', seq) FROM t.seq_1_to_6; DELETE FROM t.\`$table\` WHERE id > 3"
done
must sql 1 "INSERT INTO t.kept VALUES (4, 'later', '')"
must node_start 3
must sql 1 "INSERT INTO t.\`a-b\` VALUES (7, 'newer', ''), (8, 'newer', ''); INSERT INTO t.kept VALUES (7, 'newer', '')"
expect_same "the joiner finds the new rows" 7,8 "$(finds 3 a-b newer)"
expect_same "and the old ones" 1,2,3 "$(finds 3 a-b older)"
expect_same "also where a row follows the deleted ones" 7 "$(finds 3 kept newer)"
leaves_alone() { ! log_says 3 'Optimizing the full-text index of .t.\..kept'; }
expect "whose index it leaves alone" leaves_alone
expect_same "its variables are as before" "0 2000 1" \
    "$(sql 3 "SELECT CONCAT_WS(' ', @@innodb_optimize_fulltext_only + 0, @@innodb_ft_num_word_optimize, @@innodb_ft_aux_table IS NULL)")"

must sql 1 "DELETE FROM t.\`a-b\` WHERE id > 6"
must sql 2 "SET wsrep_sync_wait = 1; SELECT 1 FROM t.kept LIMIT 0; FLUSH LOCAL ENGINE LOGS"
node_kill 2
must node_start 2
must sql 1 "INSERT INTO t.\`a-b\` VALUES (9, 'newest', '')"
expect_same "a node that has crashed finds the next row" 9 "$(finds 2 a-b newest)"

must node_stop 2
log_mark 2
must node_start 2 --skip-innodb-ft-deleted
expect "a node that lacks a plugin for the check names it" log_adds 2 "Cannot check the full-text index .* needs the plugins .*INNODB_FT_DELETED"
