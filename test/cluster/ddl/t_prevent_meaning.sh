# An ALTER TABLE that numbers, chooses or converts rows gives those of a single server, or the client is told why not.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
THREADS=1 # parallel appliers can store inserts in another order
other_engines keep
test_begin
NODE_CNF="wsrep-auto-increment-control=OFF"
must with_plugin
must cluster_start 2
must sql 1 "CREATE DATABASE t"
must session_open first 1
rows() { run "$1" "SET wsrep_sync_wait = 15; SELECT $2" | xargs; }
both_have() { expect_same "$1" "$2, $2" "$(rows 1 "$3"), $(rows 2 "$3")"; }
quietly() { is_silent run 1 "$1; SHOW WARNINGS"; }
sorts() { grep -q "was sorted first, because the nodes held its rows in different orders" <<<"$(run 1 "$1; SHOW WARNINGS")"; }
number="ADD id INT AUTO_INCREMENT PRIMARY KEY"

say "  the nodes have one order"
expect "ALTER IGNORE" quietly "CREATE TABLE credits (email VARCHAR(9), credit INT); INSERT INTO credits VALUES ('a', 500), ('a', 0);
    ALTER IGNORE TABLE credits ADD UNIQUE (email)"
both_have "  keeps the first row" 500 "credit FROM credits"
expect "a column with zeros becomes the key" quietly "CREATE TABLE posts (id BIGINT NOT NULL, title TEXT);
    INSERT INTO posts VALUES (1, 'a'), (2, 'b'), (0, 'd'), (0, 'c'); ALTER TABLE posts MODIFY id BIGINT NOT NULL AUTO_INCREMENT PRIMARY KEY"
both_have "  and they get the next ids" "1 a 2 b 3 d 4 c" "* FROM posts"
for before in "DO 0" "SET sql_mode = 'ORACLE,PAD_CHAR_TO_FULL_LENGTH', time_zone = '+03:00', lc_messages = de_DE; LOCK TABLES ledger WRITE" \
    "ALTER TABLE ledger ADD SYSTEM VERSIONING; SET system_versioning_alter_history = KEEP"; do
    must run 1 "CREATE OR REPLACE TABLE ledger (amount INT, c CHAR(9) DEFAULT 'c', f FLOAT, at TIMESTAMP DEFAULT NOW());
        INSERT INTO ledger (amount) VALUES (30), (20), (10)"
    expect "a new key after $before" quietly "$before; ALTER TABLE ledger $number"
    both_have "  numbers the rows as they arrived" "1 30 2 20 3 10" "id, amount FROM ledger"
done

say "  their orders differ"
must crossed indexed "(n INT, KEY (n))" "(1)" "(2)"
expect "the client is warned, also if an index hides the difference" sorts "ALTER TABLE indexed $number"
both_have "  and the nodes are equal" "1 1 2 2" "* FROM indexed"
must crossed zeros "(id INT NOT NULL)" "(1), (0)" "(3), (0)"
expect "zeros get numbers that no row has" sorts "ALTER TABLE zeros MODIFY id INT AUTO_INCREMENT PRIMARY KEY"
both_have "  on both nodes" "1 3 4 5" "* FROM zeros"
must crossed legacy "(d DATE, n INT CHECK (n > 0))" "('0000-00-00', 1)" "('2020-01-01', 1)"
expect "the sort accepts rows that the statement does" sorts "SET check_constraint_checks = 0; UPDATE legacy SET n = 0;
    SET check_constraint_checks = 1, sql_mode = 'TRADITIONAL'; ALTER TABLE legacy $number"

say "  ENGINE=InnoDB"
copy_and_convert() {
    ctl_exits 0 1 repair "t.$1" --from "$2" --yes --max-pause=30s --save "$(mktemp -u "$LS_WORK/saved.XXXXXX")" &&
        run 1 "ALTER TABLE $1 ENGINE=InnoDB"
}
engine_of="engine FROM information_schema.tables WHERE table_schema = 't' AND table_name ="
for kind in MyISAM Aria MEMORY "MyISAM PARTITION BY RANGE (id) (PARTITION p VALUES LESS THAN (9), PARTITION q VALUES LESS THAN (999))"; do
    must run 2 "CREATE OR REPLACE TABLE own (id INT PRIMARY KEY, v FLOAT) ENGINE=$kind; INSERT INTO own SELECT seq, 1234567 FROM seq_1_to_100"
    expect "$kind with rows on another node is refused" is_refused 1 "SET wsrep_sync_wait = 15; DO (SELECT 1 FROM own); ALTER TABLE own ENGINE=InnoDB" \
        "node2 has other rows .100. than this node .0.*repair DB.TABLE --from NODE"
    [ "$kind" != MEMORY ] || must run 1 "ALTER TABLE own ENGINE=MyISAM"
    expect "  and its advice works" copy_and_convert own node2
    must run 2 "UPDATE own SET v = v + 1 WHERE id = 1"
    both_have "  with all rows" "123456701 InnoDB" "SUM(v), (SELECT $engine_of 'own') FROM own"
done
must run 1 "CREATE TABLE alike (n INT PRIMARY KEY) ENGINE=MyISAM; INSERT INTO alike VALUES (1), (2)"
must run 2 "SET wsrep_sync_wait = 15; INSERT INTO alike VALUES (3), (1)"
expect "as many rows with other values are refused" is_refused 1 "LOCK TABLES alike WRITE; ALTER TABLE alike ENGINE innobase" "other rows (2)"
expect "  also if the engine is enforced" is_refused 1 "SET sql_mode = '', enforce_storage_engine = InnoDB; ALTER TABLE alike ENGINE=Aria" "other rows"
must run 2 "UPDATE alike SET n = 2 WHERE n = 3; CREATE TABLE numbered LIKE alike; INSERT INTO numbered VALUES (2), (1)"
expect "equal rows are converted, in whatever order" quietly "ALTER TABLE alike ENGINE=InnoDB"
both_have "  on both nodes" InnoDB "$engine_of 'alike'"
expect "  and sorted if they get numbers" sorts "INSERT INTO numbered VALUES (1), (2); ALTER TABLE numbered ENGINE=InnoDB, ADD id SERIAL"
expect "a table that one node lacks is refused" is_refused 1 "SET wsrep_on = OFF; CREATE TABLE lone ENGINE=MyISAM SELECT 1 n;
    SET wsrep_on = ON; ALTER TABLE lone ENGINE=InnoDB" "node2 cannot read it.*IF NOT EXISTS"
must run 1 "$(definition 1 lone | cut -f 2 | sed 's/TABLE/& IF NOT EXISTS/; s/\\n/ /g')"
expect "  and the advice works" copy_and_convert lone node1
expect "a replica's position may differ" quietly "INSERT INTO mysql.gtid_slave_pos VALUES (9, 1, 1, 1); ALTER TABLE mysql.gtid_slave_pos ENGINE=InnoDB"

# Two nodes have read their copies, and the third waits for a lock, when the table is written.
is_inserting() { [ "$(sql "$1" "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE INFO LIKE 'INSERT%'")" = 1 ]; }
is_locked() { ! run "$1" "SET lock_wait_timeout = 0; DELETE FROM late WHERE n = 0" 2>/dev/null; }
must node_prepare 3
must node_start 3
must run 3 "CREATE TABLE late (n INT PRIMARY KEY) ENGINE=MyISAM"
must tables_equal "1 2 3" t.late
must session_open holder 3
must is_silent session holder "LOCK TABLES t.late WRITE"
run 1 "ALTER TABLE late ENGINE=InnoDB" &
clients=($!)
for node in 1 2; do
    expect "node$node locks the table that it has compared" wait_until 8 is_locked "$node"
    run "$node" "INSERT INTO late VALUES ($node)" &
    clients+=($!)
    wait_until 2 is_inserting "$node"
done
session_close holder
for pid in "${clients[@]}"; do expect "  the conversion and each write succeed" wait "$pid"; done
both_have "  and the writes are replicated" "1 2" "* FROM late"
expect "all tables are equal" ctl_exits 0 1 verify t
