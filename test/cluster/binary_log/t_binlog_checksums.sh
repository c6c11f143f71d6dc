# With log_bin, MariaDB 11 adds checksums to the rows of a connection that began to write under wsrep_on=OFF. Its later commits reach all nodes or none.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
profile_without encryption "an encrypted binary log has no such checksums"
NODE_CNF+=$'\nlog-bin=bin\nlog-slave-updates\nserver-id=1'
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t; CREATE TABLE t.i (id INT PRIMARY KEY, v INT); INSERT INTO t.i VALUES (1, 0)"
wanted=1
if ! sql 1 "USE t; SET wsrep_on = OFF, sql_log_bin = 0; CREATE TABLE own (id INT) ENGINE=MyISAM; INSERT INTO own SELECT seq FROM seq_1_to_4;
    SET wsrep_on = ON, sql_log_bin = 1; UPDATE i SET v = 1" 2>"$LS_WORK/answer"; then
    expect "a refusal advises a new connection" grep -q "^ERROR 1180 .*Use a new connection" "$LS_WORK/answer"
    wanted=0
fi
must sql 1 "UPDATE t.i SET v = v + 10"
for i in 1 2; do expect_same "node$i has what the client was told" $((wanted + 10)) "$(sql $i "SET wsrep_sync_wait = 1; SELECT v FROM t.i")"; done
say "  the first update changed $wanted rows"
expect "lockstepctl alter copies a table, although it first tries the change on its own node" ctl_exits 0 1 alter t.i "MODIFY v BIGINT" --method copy
expect "a snapshot before the first write prevents the refusal" sql 1 "USE t; START TRANSACTION WITH CONSISTENT SNAPSHOT; COMMIT;
    SET wsrep_on = OFF, sql_log_bin = 0; INSERT INTO own SELECT seq FROM seq_1_to_4; SET wsrep_on = ON, sql_log_bin = 1; UPDATE i SET v = 0"
