# shellcheck shell=bash
# Servers that can open no file do not abort, and do not take a table that they cannot open for a missing one.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
need prlimit
test_begin
must cluster_start 3
must keys_table 1 t.k
must sql 1 "USE t; CREATE TABLE a (id INT PRIMARY KEY); CREATE TABLE p LIKE a; INSERT INTO p VALUES (1)"
must tables_equal "1 2 3" t.p
usual=$(awk '/^Max open files/ { print $4 }' "/proc/$(node_pid 1)/limits")
limit_files() { (as_server prlimit --pid "$(node_pid "$1")" --nofile="$2:"); }
starve() { log_mark "$@" && for i; do limit_files "$i" 3 || return 1; done; }
feed() { for i; do limit_files "$i" "$usual" || return 1; done; }
has_column() { [ -n "$(sql_within 30 "$1" "SET wsrep_sync_wait = 15; SHOW COLUMNS FROM t.a LIKE 'k'")" ]; }

must starve 2 3
sql_within 60 1 "ALTER TABLE t.a ADD k INT" &
client=$!
for i in 2 3; do expect "node$i waits before DDL" wait_until 20 log_adds $i "Waiting to record|cannot be applied yet"; done
must feed 2 3
expect "the client gets its OK" wait $client
for i in 2 3; do expect "  and node$i executes it" has_column $i; done

must starve 2
must node_stop 3
expect "a node gets through a new view" wait_until 30 log_adds 2 "Cannot write gvwstate.dat"
must feed 2
must node_start 3
must cluster_wait_size 3 1 2 3

# The server cannot open this file, but can open others, as when a descriptor is free at some moments.
for i in 2 3; do
    must sql $i "FLUSH LOCAL TABLES t.k"
    must chmod 0 "$(node_dir $i)/data/t/k.frm"
done
log_mark 1 2 3
must sql 1 "INSERT INTO t.k VALUES ('acknowledged')"
for i in 2 3; do must wait_until 20 log_adds $i "doesn't exist"; done
for i in 2 3; do expect "node$i waits for the table" wait_until 20 log_adds $i "It is applied again"; done
for i in 2 3; do must chmod 660 "$(node_dir $i)/data/t/k.frm"; done
expect "  and all nodes get the row" tables_equal "1 2 3" t.k
expect "there was no vote" eval '! log_adds 1 "initiates vote"'
