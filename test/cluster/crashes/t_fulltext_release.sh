# The manual's steps find and fix the full-text index that a crash of release 0.5.0 has damaged.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
NODE_CNF="innodb-flush-log-at-trx-commit=1"
release=7bb769e1
without_read_wait
test_begin
must "$LS_ROOT/scripts/build-release" $release
must install -m 644 "$LS_ROOT/build/releases/$release/liblockstep.so" "$LS_WORK/$release.so"
old=--wsrep-provider=$LS_WORK/$release.so
must cluster_prepare 2
must node_start 1 "$old" --wsrep-new-cluster
must node_start 2 "$old"
must sql 1 "CREATE DATABASE shop; CREATE TABLE shop.article (id INT PRIMARY KEY, body TEXT, FULLTEXT (body));
    INSERT INTO shop.article VALUES (1, 'apple'), (2, 'apple'), (3, 'apple')"

found() { sql "$1" "SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM shop.article WHERE MATCH (body) AGAINST ('$word')"; }
# InnoDB's timer may sync the commit before the crash.
for word in banana{1..8}; do
    must sql 1 "UPDATE shop.article SET body = '$word'"
    node_kill 1
    must node_start 1 "$old"
    [ "$(found 1)" = 3 ] || break
done
# A start indexes the rows after the last one that the index has.
must sql 1 "INSERT INTO shop.article VALUES (4, 'cherry')"
for i in 2 1; do must node_stop "$i"; done
for i in 1 2; do must node_start "$i"; done
expect_same "the damage of 0.5.0 outlasts the upgrade" 0 "$(found 1)"

# step REGEX: that statement of the manual's section.
step() { sed -n '/^### Full-text indexes after a crash/,/^##/p' "$LS_ROOT/docs/operating/older-releases.md" | grep -E "^ {7}$1" | sed "s/WORD/$word/g"; }
expect_same "the first step lists the table" $'shop\tarticle' "$(sql 1 "$(step SELECT.DISTINCT)" | grep shop)"
expect_same "the second finds the rows that node1 misses" "1 2 3" "$(sql 1 "$(step 'SELECT id')" | xargs)"
expect_silent "and none on node2" sql 2 "$(step 'SELECT id')"
must sql 2 "$(step 'ALTER TABLE')"
expect_same "after the third, node1 finds them" 3 "$(found 1)"
expect_silent "and the second step finds nothing" sql 1 "$(step 'SELECT id')"
