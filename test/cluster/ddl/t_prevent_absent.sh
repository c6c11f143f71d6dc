# A node that was down, and a restore, check their copy of a table before an ALTER TABLE that depends on it.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
# shellcheck source=test/cluster/lib/backup.sh
. "$(dirname "$0")/lib/backup.sh"
other_engines keep
test_begin
must with_plugin
must cluster_start 2
must sql 1 "CREATE DATABASE t"
includes_options 1
must sets_up 0 1 "$LS_WORK/archive" --backup-test-every 0 --backup-every 7d
must exits_with 0 connected 1 backup
must session_open first 1
must crossed words "(w CHAR(1))" "('b')" "('a')"
must run 1 "CREATE TABLE alike (n INT); INSERT INTO alike VALUES (2), (1); CREATE TABLE own (n INT) ENGINE=MyISAM"
must run 2 "SET wsrep_sync_wait = 15; INSERT INTO own VALUES (1)"
ordered() { run "$1" "SET wsrep_sync_wait = 1; SELECT $2 ORDER BY id" | xargs; }

must node_stop 2
expect "no table is converted while a node is down" is_refused 1 "ALTER TABLE own ENGINE=InnoDB" "node2, which may have other rows, is down. Start that node"
must run 1 "ALTER TABLE alike ADD id SERIAL"
log_mark 2
must node_start 2
expect "a node with the same order returns by IST" came_back_by_ist 2
expect_same "  with the rows numbered as they arrived" "2 1" "$(ordered 2 "n FROM alike")"
expect "  and the rows that only it has are found then" is_refused 1 "ALTER TABLE own ENGINE=InnoDB" "node2 has other rows .1. than"

must node_stop 2
must run 1 "DROP TABLE own; ALTER TABLE words ADD id SERIAL"
seqno=$(status 1 wsrep_last_committed)
node_launch 2
expect "a node with another order leaves" wait_until 90 log_says 2 "ALTER TABLE with seqno $seqno would give a different result here"
must wait_until 60 cluster_has_size 1 1
node_kill 2
must node_start 2
expect_same "  and has the cluster's numbers after a restart" "b a" "$(ordered 2 "w FROM words")"

archiver_start 1
expect "status asks for a backup" eventually status_warns 1 "newest backup may not restore.*order of rows"
must eventually is_archived 1 "$seqno"
expect "a restore with the same order works" restores_to 0 3 --before "$seqno"
expect "one with another order stops" restores_to 3 3 --to latest
expect "  and says why" ctl_said "seqno $seqno is an ALTER TABLE that would give other rows"
expect "  unless that is accepted" restores_to 0 3 --to latest --accept "$seqno"
must exits_with 0 connected 1 backup
expect "a later backup restores" restores_to 0 3 --to latest
must node_start 3 --wsrep-new-cluster
expect_same "  with the cluster's numbers" "b a" "$(ordered 3 "w FROM words")"
