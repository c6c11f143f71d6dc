# A node knows the foreign keys in a database whose folder is a late link or a mount, of which inotify reports nothing. That holds for
# replicated and unreplicated DDL, and for a parent whose child this node has never used. Needs root.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must with_plugin
must cluster_start 2
data=$(node_dir 1)/data

checked() { [ "$(sql 1 "SHOW GLOBAL STATUS LIKE 'lockstep_foreign_key_check'" | cut -f2)" != running ]; }
verdict() {
    sql 1 "SET wsrep_sync_wait = 1; SELECT 1 FROM t.k LIMIT 0; SET GLOBAL wsrep_provider_options = 'cert.check_foreign_keys=yes'" &&
        wait_until 30 checked && sql 1 "SHOW GLOBAL STATUS LIKE 'lockstep_foreign_key_check'" | cut -f2
}
# A commit makes the node take the kernel's reports so far.
commits() { sql 1 "INSERT INTO t.k VALUES (UUID())"; }
# mounted DATABASE: creates it, and puts a mount over its folder on node1.
mounted() {
    sql 1 "CREATE DATABASE $1" && commits && cp -a "$data/$1" "$LS_WORK/$1" && mount --bind "$LS_WORK/$1" "$data/$1" && LS_DISK[$1]=$data/$1
}
child() { echo "CREATE TABLE $1.orders (id INT PRIMARY KEY, tenant INT, FOREIGN KEY (tenant) REFERENCES t.tenant (id))"; }

must keys_table 1 t.k
must sql 1 "CREATE TABLE t.tenant (id INT PRIMARY KEY); INSERT INTO t.tenant VALUES (1)"
expect_same "the list is right at first" equal "$(verdict)"

must mkdir -m 750 "$LS_WORK/linked"
must ln -s "$LS_WORK/linked" "$data/linked"
must commits
must chown mysql "$LS_WORK/linked"
must sql 1 "CREATE DATABASE IF NOT EXISTS linked; $(child linked)"
expect_same "a folder that could not be read when it was linked" equal "$(verdict)"

must mounted remote
must sql 2 "$(child remote)"
expect_same "another node's DDL in a mounted folder" equal "$(verdict)"

must mounted selected
must sql 2 "$(child selected) SELECT 1 AS id, 1 AS tenant"
expect_same "another node's CREATE TABLE ... SELECT there" equal "$(verdict)"

must mounted own
must sql 1 "SET wsrep_on = OFF; $(child own); SET wsrep_on = ON"
must sql 2 "SET wsrep_on = OFF; $(child own)"
[ "${PATCHES:-}" != no ] || must sql 1 "INSERT INTO own.orders VALUES (1, 1)" # nothing else tells such a node
expect_same "DDL that is not replicated" equal "$(verdict)"
