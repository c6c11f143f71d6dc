# shellcheck shell=bash
# An applier that is in the middle of a write-set when an online change starts does not become the victim of a deadlock with it.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/ctl.sh
. "$(dirname "$0")/ctl.sh"
# shellcheck source=test/cluster/alter.sh
. "$(dirname "$0")/alter.sh"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE parent (id INT PRIMARY KEY, n INT); INSERT INTO parent VALUES (1, 0), (2, 0);
    CREATE TABLE child (id INT PRIMARY KEY, p INT, FOREIGN KEY (p) REFERENCES parent (id)); CREATE TABLE other (id INT PRIMARY KEY)"

waiters_are() {
    [ "$(sql 2 "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE STATE = 'Waiting for table metadata lock'")" = "$1" ]
}

must alter_until "ddl.change.*start," 1 1 t.child FORCE --connect-timeout=600s
session_open holder 2
must session holder "SET wsrep_on = OFF; LOCK TABLES t.other READ"
# The DELETE locks the child for reading. The last INSERT needs a stronger lock, which would wait behind the change's request.
must sql 1 "BEGIN; DELETE FROM t.parent WHERE id = 2; INSERT INTO t.other VALUES (1); INSERT INTO t.child VALUES (1, 1); COMMIT"
must wait_until 60 waiters_are 1
must alter_signal CONT
expect "the change asks for no lock meanwhile" eval "! wait_until 4 waiters_are 2"
must session holder "UNLOCK TABLES"
expect "it is made afterwards" alter_ends 0
expect "the write-set has not failed" eval "! log_says 2 'failed on this node'"
expect_same "and its row is there" 1 "$(ask 2 "SELECT id FROM t.child")"
