# A copy keeps an InnoDB lock on its table's parent, which an index on the grandparent needs at its end. No key of the two statements shows
# that. The copy gives way, also when it already waits for its last turn. Of two builds, the later one waits.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ahead.sh
. "$(dirname "$0")/lib/ahead.sh"
ahead_begin
must cluster_start 2
must ahead_table
must sql 1 "USE t; CREATE TABLE parent (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES m (id)); INSERT INTO parent VALUES (1);
    CREATE TABLE child (id INT PRIMARY KEY, p INT, v DOUBLE AS (ATAN(id)) VIRTUAL); INSERT INTO child (id, p) SELECT seq, 1 FROM seq_1_to_2500"
must tables_equal "1 2" t.k
must sql 2 "SET GLOBAL wsrep_provider_options = 'ddl.build_ahead=no'"

slow 1 2
must ahead_launch 1 "ALTER TABLE t.child ADD FOREIGN KEY (p) REFERENCES t.parent (id)"
sql_within 150 2 "CREATE INDEX wanted ON t.m (v)" &
index=$!
awaits_turn() { sql 1 "SET wsrep_sync_wait = 0; SHOW PROCESSLIST" | grep -q "in isolation.*$1"; }
must wait_until 90 awaits_turn t.child
fast
must ahead_fails "^ERROR 1180.*has needed one of its locks"
expect "the index is made" wait "$index"
expect "  on both nodes" has wanted 1 2
expect "nothing is left" is_tidy 1 2
expect "the copy can be repeated" sql 1 "ALTER TABLE t.child ADD FOREIGN KEY (p) REFERENCES t.parent (id)"
expect "  with equal results" defined_alike t.child 1 2

# The last step of a later build meets a copy that is still at work.
must sql 1 "USE t; CREATE TABLE top (id INT PRIMARY KEY, v DOUBLE AS (ATAN(id)) VIRTUAL); INSERT INTO top (id) SELECT seq FROM seq_1_to_2500;
    CREATE TABLE middle (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES top (id)); INSERT INTO middle VALUES (1)"
must tables_equal "1 2" t.k
slow 1 2
must ahead_launch 1 "ALTER TABLE t.m ADD mid INT DEFAULT 1, ADD CONSTRAINT up FOREIGN KEY (mid) REFERENCES t.middle (id)"
must all_build 1 2
must log_mark 1
sql_within 150 1 "OPTIMIZE TABLE t.top" >"$LS_WORK/later.out" &
later=$!
expect "a build on the grandparent waits for the copy" wait_until 60 log_adds 1 "waits for the lock that connection"
expect "  while commits go on" commits_go_on 1 2
fast
expect "  the copy ends" ahead_succeeds
expect "  and then the build" wait "$later"
expect "  without an error" grep -q "status.OK" "$LS_WORK/later.out"
expect "  and nothing is left" is_tidy 1 2

# Two new foreign keys close a ring, so each copy would hold a child of the other's table.
must sql 1 "ALTER TABLE t.m DROP FOREIGN KEY up"
must tables_equal "1 2" t.k
slow 1 2
must ahead_launch 1 "ALTER TABLE t.m ADD earlier INT DEFAULT 1, ADD FOREIGN KEY (earlier) REFERENCES t.middle (id)"
must all_build 1 2
sql_within 150 1 "ALTER TABLE t.top ADD p INT DEFAULT 1, ADD FOREIGN KEY (p) REFERENCES t.parent (id)" &
later=$!
expect "of two copies that would wait for each other, the later one does not begin" wait_until 60 awaits_turn t.top
fast
expect "  the earlier one ends" ahead_succeeds
expect "  and then the other" wait "$later"
expect "  with equal results" defined_alike t.top 1 2
expect "  and nothing is left" is_tidy 1 2
expect "writes go on" takes_writes 1 2
