# shellcheck shell=bash
# Two replicas do not outvote one voter: not on a row, a hidden error or a definition. A replica that differs aborts for an SST.
# shellcheck source=test/cluster/lib/digests.sh
. "$(dirname "$0")/lib/digests.sh"
# shellcheck source=test/cluster/lib/roles.sh
. "$(dirname "$0")/lib/roles.sh"
test_begin
must replicas_start 1 3
must sql 1 "CREATE DATABASE t; CREATE TABLE t.r (id INT PRIMARY KEY, v INT); INSERT INTO t.r VALUES (1, 0), (2, 0);
    CREATE TABLE t.d (id INT PRIMARY KEY, v INT)"

# returns_by_sst NODE: it has ended by itself, and a plain start repairs it.
returns_by_sst() {
    ends_within 90 "$1" && log_says "$1" "After a restart this node receives an SST" && log_mark "$1" && node_start "$1" &&
        log_adds "$1" "SST received:"
}

for i in 1 2 3; do must sql "$i" "SET GLOBAL wsrep_ignore_apply_errors=0"; done
expect "DDL fails on the voter" refused 1050 1 "CREATE TABLE t.r (id INT PRIMARY KEY)"
must sql 1 "UPDATE t.r SET v = 1"
expect "the replicas have that error too, and stay" tables_equal "1 2 3" t.r
expect "they have waited for the voter's outcome" log_says 2 "a majority has the same error"
for i in 1 2 3; do must sql "$i" "SET GLOBAL wsrep_ignore_apply_errors=DEFAULT"; done

for i in 2 3; do must alone "$i" "ALTER TABLE t.d ADD KEY own (v)"; done
must sql 1 "ALTER TABLE t.d COMMENT 'compare it'"
expect "two equal replicas differ from the voter, and not it from them" all_show "table t.d on node2; table t.d on node3"
expect "DDL that only the replicas can execute fails" refused 1091 1 "ALTER TABLE t.d DROP KEY own"
expect "which ends their difference" all_show none
expect_same "and puts the voter in no doubt" "[]" "$(status 1 lockstep_ddl_mismatches)"

log_mark 1
for i in 2 3; do must alone "$i" "DELETE FROM t.r WHERE id = 1"; done
must sql 1 "UPDATE t.r SET v = 2"
for i in 2 3; do expect "node$i lacks a row, and returns by SST" returns_by_sst "$i"; done
expect "the voter has seen no vote" eval "! log_adds 1 'vote on'"
expect_same "and has its commit" 4 "$(sql 1 "SELECT SUM(v) FROM t.r")"

if [ "${PATCHES:-}" != no ]; then
    must sql 1 "CREATE PROCEDURE t.p() COMMENT 'kept' DO 0"
    must tables_equal "1 2" t.r
    expect "a replica alters no procedure" takes_no 2 "ALTER PROCEDURE t.p COMMENT 'changed'"
    expect_same "not even its own copy" kept "$(sql 2 "SELECT comment FROM mysql.proc WHERE db = 't'")"
fi
# The server would drop the old table before it asks the provider.
expect "a replica replaces no table" takes_no 2 "CREATE OR REPLACE TABLE t.r (id INT PRIMARY KEY) SELECT 1 AS id"
[ "${PATCHES:-}" != no ] || expect "without patches it gets its own back by SST" returns_by_sst 2
expect "all nodes are equal" tables_equal "1 2 3" t.r t.d
expect_same "with the voter's rows" 4 "$(sql 2 "SELECT SUM(v) FROM t.r")"

log_mark 1
must node_stop 1
expect "the last voter waits for no replica when it stops" log_adds 1 "left as the last member"
expect_same "it alone is safe to bootstrap" "1 0 0" "$(for i in 1 2 3; do safe_to_bootstrap "$i"; done | xargs)"
expect "the replicas do not go on without it" wait_until 30 not_primary 2
must node_start 1
must sql 1 "UPDATE t.r SET v = 3"
for i in 2 3; do must node_wait "$i"; done
expect "they follow it again" tables_equal "1 2 3" t.r
