# shellcheck shell=bash
# A follower has 200 MiB free, and four times as much is written at full speed. It purges what InnoDB has on disk, and stays
# Synced. It keeps what InnoDB has not flushed.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
profile_without binlog "the binary log alone would fill the disk"
test_begin
must cluster_prepare 3
must sed -i 's/gcache.size=64M;//' "$(node_dir 3)/my.cnf"
must disk_make 3 600
must cluster_launch
must sql 1 "CREATE DATABASE t; CREATE TABLE t.b (id INT PRIMARY KEY, n INT, b LONGBLOB); INSERT INTO t.b VALUES (1, 0, '')"
must disk_fill "${LS_DISK[3]}" $((200 * 1024))

# rewrite COUNT: 2 MB each, for the two images of the row.
rewrite() { seq "$1" | sed 's/.*/UPDATE t.b SET n = n + 1, b = REPEAT(CHAR(65 + n % 26), 1000000);/' | client 1; }
expect "the row is rewritten 400 times" rewrite 400
expect "the follower has not disconnected" eval "! log_says 3 'Disconnecting from the cluster'"
expect "nor has it ceased to be Synced for its disk" eval "! log_says 3 'cannot keep up: the disk'"
must wait_until 30 node_is_synced 3
expect "all have the same rows" tables_equal "1 2 3" t.b

say "InnoDB stops flushing on time, and the power fails"
must sql 3 "SET GLOBAL innodb_flush_log_at_timeout = 2700"
# These take 2 MB each in the write-set log, and too little in the redo log to have it flushed. They exceed the free space.
yes "UPDATE t.b SET n = n + 1;" | head -n 120 | client 1 &
writer=$!
log_mark 3
expect "the follower keeps what InnoDB lacks" wait_until 60 log_adds 3 "cannot keep up: the disk"
must power_cut 3
must wait "$writer"
must disk_clear "${LS_DISK[3]}"
must node_start 3
expect "it needs no SST" came_back_by_ist 3
expect "all have the same rows" tables_equal "1 2 3" t.b
