# A restore stops where a table's rows would go into a stand-in, and both ways on that it names work. It finds plugins where the
# machine's option files say.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/backup.sh
. "$(dirname "$0")/lib/backup.sh"
test_begin
must cp -a /usr/lib/mysql/plugin "$LS_WORK/plugins"
must mv "$LS_WORK/plugins/ha_example.so" "$LS_WORK/plugins/ha_own.so"
NODE_CNF+=$'\n'"plugin-dir=$LS_WORK/plugins"$'\n'plugin-maturity=unknown
must cluster_start 1
must sql 1 "INSTALL SONAME 'ha_own'; CREATE DATABASE t; CREATE TABLE t.l (n INT) SELECT 5 AS n"
must backs_up 0 1
must sql 1 "ALTER TABLE t.l ENGINE=EXAMPLE"
seqno=$(status 1 wsrep_last_committed)
must archive_all 1

restores() { restores_to "$1" 2 --to latest --server-option plugin-maturity=unknown "${@:2}"; }
expect "the restore stops" restores 3
expect "and says why" ctl_said "seqno $seqno has moved a table's rows"
expect "--skip goes on" restores 0 --skip "$seqno"
must node_start 2 --wsrep-new-cluster
expect_same "and keeps the rows" 5 "$(sql 2 "SELECT n FROM t.l")"
expect "--accept goes on" restores 0 --accept "$seqno"
must node_start 2 --wsrep-new-cluster
expect_same "with the new engine" EXAMPLE "$(sql 2 "SELECT engine FROM information_schema.tables WHERE table_schema = 't'")"
