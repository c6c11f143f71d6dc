# DDL wakes a scrub that rests, and constant DDL does not keep it from proving the nodes equal.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/scrub.sh"
test_begin
must with_plugin
must cluster_start 2
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE large (id INT PRIMARY KEY, v TEXT); CREATE TABLE busy (id INT PRIMARY KEY);
    INSERT INTO large SELECT seq, REPEAT('x', 200) FROM seq_1_to_50000; ANALYZE TABLE large" >/dev/null

(n=0 && while sql 2 "ALTER TABLE t.busy COMMENT '$((++n))'"; do sleep 0.5; done) 9>&- &
LS_PID[ddl]=$!
scrub_start 1 --duty=25 --exclude mysql --exclude sys
expect "under constant DDL the nodes are proved equal" wait_until 180 eval "status_has \"s.get('result') == 'equal'\" >/dev/null"
expect "while the DDL goes on" kill "${LS_PID[ddl]}"
unset "LS_PID[ddl]"
must scrub_stop 1

# Its first second of work earns this one 99 s of rest.
scrub_start 1 --duty=1 --exclude mysql --exclude sys --interval=1s
must eventually status_has "'recent' in s or 'pass' in s"
must sql 2 "CREATE TABLE t.tiny (id INT PRIMARY KEY); SET wsrep_on = OFF; INSERT INTO t.tiny VALUES (1)"
must sql 1 "ALTER TABLE t.tiny ADD n INT"
expect "a scrub that rests reports a stray row after DDL" is_known tiny
must scrub_stop 1
