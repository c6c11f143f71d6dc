# lockstepctl backup test passes under writers, and names what a restore would get wrong.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
test_begin
must cluster_start 1
mkdir "$LS_WORK/scratch"
tests() { exits_with "$1" connected 1 backup test "$LS_WORK/archive" --scratch "$LS_WORK/scratch" --max-pause 30s --json "${@:2}"; }
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE a (id INT PRIMARY KEY, n INT); INSERT INTO a VALUES (1, 0);
    CREATE TABLE b (f FLOAT); INSERT INTO b VALUES (1); CREATE TABLE c LIKE a; CREATE TABLE d LIKE a"
must backs_up 0 1
must sql 1 "USE t; CREATE VIEW v AS SELECT * FROM a; CREATE TRIGGER g BEFORE INSERT ON a FOR EACH ROW SET NEW.n = 1;
    CREATE PROCEDURE p() SELECT 1; CREATE EVENT e ON SCHEDULE EVERY 1 DAY DO DO 1; CREATE SEQUENCE s INCREMENT BY 0"
expect "without an archiver it fails" tests 1 --wait 0
expect "and says so" ctl_said "the archive does not reach the cluster's seqno"

setsid "$(ctl_program)" --defaults-file="$(node_dir 1)/my.cnf" archive "$LS_WORK/archive" &
LS_PID[archiver]=$!
disown $!
client 1 --delimiter=// -e "WHILE NOT EXISTS (SELECT * FROM t.c) DO UPDATE t.a SET n = n + 1; DO SLEEP(0.001); END WHILE" &
writer=$!
expect "it passes while a client writes" tests 0
expect "after a replay" ctl_json "j['passed'] and j['tables'] >= 4 and j['transactions'] > 5"
must sql 1 "INSERT INTO t.c VALUES (1, 1)"
expect "the client got no error" wait "$writer"

must sql 1 "SET wsrep_on = OFF; USE t; UPDATE b SET f = 1.0000001; ALTER TABLE c ADD x INT; RENAME TABLE d TO e"
expect "changes that the log lacks fail it" tests 1
expect "each is named" ctl_json "{d['object'][-2]: d['problem'] for d in j['differences']} == {'b': 'has other rows',
    'c': 'has another definition', 'd': 'is only in the restore', 'e': 'is missing in the restore'}"
expect_silent "no copy is left" ls -A "$LS_WORK/scratch"
