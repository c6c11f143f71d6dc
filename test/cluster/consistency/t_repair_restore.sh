# A restore across a repair has the repaired rows, from a backup of a wrong node or of a right one. If the log lacks them,
# both commands say so.
# shellcheck shell=bash source=test/cluster/lib/scrub.sh
. "$(dirname "$0")/lib/scrub.sh"
. "$(dirname "$0")/lib/backup.sh"
TABLES="plain bare dated parent child"
rows() {
    for table in $TABLES; do sql "$1" "SET wsrep_sync_wait=1; CHECKSUM TABLE t.$table EXTENDED"; done | paste -sd ' '
}
back_up() { backs_up 0 "$1" && backup[$1]=$(basename "$(newest_backup)") && archive_all 1; }
declare -a backup

test_begin
must with_plugin
must cluster_start 3
must sql 1 "CREATE DATABASE t; USE t;
    CREATE TABLE plain (id INT PRIMARY KEY, v INT, b LONGBLOB) SELECT seq AS id, 0 AS v, '' AS b FROM seq_1_to_1500;
    UPDATE plain SET b = REPEAT('x', 700000) WHERE id = 2;
    CREATE TABLE bare (v INT) SELECT seq DIV 2 AS v FROM seq_1_to_30;
    CREATE TABLE dated (id INT PRIMARY KEY, v INT) WITH SYSTEM VERSIONING; INSERT INTO dated SELECT seq, 0 FROM seq_1_to_9;
    CREATE TABLE parent (id INT PRIMARY KEY) SELECT seq AS id FROM seq_1_to_9;
    CREATE TABLE child (id INT PRIMARY KEY, p INT REFERENCES parent (id) ON DELETE CASCADE); INSERT INTO child SELECT id, id FROM parent;
    CREATE TRIGGER bi BEFORE INSERT ON plain FOR EACH ROW SET NEW.v = 99"
must tables_equal "1 2 3" t.child
must alone 3 "USE t; DELETE FROM plain WHERE id < 3; UPDATE plain SET v = 3 WHERE id > 300; INSERT INTO plain VALUES (-1, 0, '');
    DELETE FROM bare WHERE v = 3 LIMIT 1; INSERT INTO bare VALUES (4); UPDATE dated SET v = 3 WHERE id = 1; DELETE FROM parent WHERE id = 4"
must back_up 3
must back_up 1
must alone 2 "INSERT INTO t.bare VALUES (77)"
must repairs 0 t.bare --from node2
repeat_start hot 1 "SET binlog_row_image=MINIMAL; UPDATE t.plain SET b = CRC32(b) WHERE id = 999; DO SLEEP(0.01);"
must writes_go_on 1
expect "a repair beside a writer" repairs 0 t
expect "... mentions backups" ctl_said '^A restore from an earlier backup repeats this repair'
load_stop hot
must sql 1 "USE t; UPDATE plain SET v = v + 1 WHERE id < 9; DELETE FROM bare WHERE v IN (3, 77); UPDATE child SET p = 5 WHERE id = 4"
must archive_all 1
for i in 3 1; do
    expect "the backup of node$i is restored" restores_to 0 4 --to latest --backup "${backup[$i]}"
    must node_start 4 --wsrep-new-cluster
    expect_same "... with the cluster's rows" "$(rows 1)" "$(rows 4)"
done

say "  an archive that ends between a repair and its rows"
must alone 3 "UPDATE t.plain SET v = 6 WHERE id = 10"
must repair_stops_before repair_rows_ 1 t.plain --from node3
must archive_all 1
must repair_ends 0 CONT
must new_machine 4
expect "a restore on a node finds them in its log" \
    exits_with 0 on 1 restore "$LS_WORK/archive" --to latest --datadir "$(node_dir 4)/data" --yes
expect "... which continues the archive" ctl_said "The rest is from the log in"
must node_start 4 --wsrep-new-cluster
expect_same "... and has the cluster's rows" "$(rows 1)" "$(rows 4)"

say "  a repair that is killed before its rows are in the log"
must alone 3 "UPDATE t.plain SET v = 7 WHERE id = 5"
must repair_stops_before repair_rows_ 1 t.plain --from node3
must repair_ends 137 KILL
must sql 1 "DELETE FROM t.plain WHERE id = 6"
must archive_all 1
expect "the restore stops there" restores_to 3 4 --to latest
expect "... and says why" ctl_said "log lacks the rows of the 'lockstepctl repair' .* Use a later backup"
accept=$(grep -o -- '--accept [0-9]*' "$LS_WORK/ctl.err" | tr ' ' =)
expect "the advised option lets it go on" restores_to 0 4 --to latest "$accept"
must node_start 4 --wsrep-new-cluster
expect_same "... with the row of the backup" 1 "$(sql 4 "SELECT v FROM t.plain WHERE id = 5")"

say "  an account that cannot write them there"
must sql 1 "CREATE USER less@'%'$IDENTIFIED, less@localhost$IDENTIFIED; GRANT SUPER, SELECT, RELOAD, PROCESS, BINLOG ADMIN, BINLOG REPLAY,
    REPLICATION SLAVE ON *.* TO less@'%', less@localhost; GRANT ALL ON t.* TO less@'%', less@localhost;
    GRANT DROP ON lockstepctl.* TO less@'%', less@localhost"
must alone 3 "INSERT INTO t.plain VALUES (-2, 0, '')"
expect "it repairs" repairs 0 t.plain --from node3 --user=less
expect "... and asks for a backup" ctl_said "Run 'lockstepctl backup' now"
must back_up 2
must sql 1 "UPDATE t.plain SET v = 1 WHERE id = -2"
must archive_all 1
expect "that backup is restored" restores_to 0 4 --to latest
must node_start 4 --wsrep-new-cluster
expect_same "... with the cluster's rows" "$(rows 1)" "$(rows 4)"
