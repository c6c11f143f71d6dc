# The cases of "Where nodes can diverge" in docs/guarantees.md, and the rarer ones of docs/reference/server-faults.md, end as
# the pages say: a vote discards the second transaction, or the scrub reports the difference without anyone asking.
# The advice beside a case avoids it.
# shellcheck shell=bash source=test/cluster/lib/scrub.sh
. "$(dirname "$0")/lib/scrub.sh"
THREADS=1 # so that one lock holds back all that a node applies
ignoring_ddl_errors
other_engines keep
test_begin
must with_plugin
must cluster_start 3
must sql 1 "CREATE DATABASE t; CREATE TABLE t.gate (id SERIAL)"
must session_open gate 2
run() { client "$1" --default-character-set=utf8mb4 --force t <<<"$2;"; }
# diverges TEXT TABLE: expected of the scrub, which runs once all cases are caused.
declare -A cases=()
diverges() { cases[$2]=$1; }
is_equal() { ctl_exits 0 1 verify "t.$1"; }

must run 1 "CREATE TABLE local (id INT PRIMARY KEY); SET wsrep_on=OFF; INSERT INTO local VALUES (1)"
diverges "a write with wsrep_on=OFF stays on its node" local
must run 1 "CREATE TABLE aria (id INT PRIMARY KEY) ENGINE=Aria; INSERT INTO aria VALUES (1)"
diverges "so does one to another storage engine" aria
must run 1 "SET GLOBAL wsrep_mode=REPLICATE_ARIA; CREATE TABLE named LIKE aria; INSERT INTO named VALUES (1)"
expect "unless wsrep_mode names it" is_equal named

must run 1 "SET old_mode=''; CREATE TABLE wide (c CHAR(1) CHARSET utf8);
    CREATE TABLE timed (id INT PRIMARY KEY, c TIME); INSERT INTO timed VALUES (1, '10:00');
    SET sql_mode='', old_mode=ZERO_DATE_TIME_CAST; ALTER TABLE timed MODIFY c DATETIME"
for table in wide timed; do expect "DDL takes the session's old_mode on all nodes" is_equal $table; done

must run 1 "CREATE TABLE uneven LIKE local"
must run 2 "SET wsrep_sync_wait=1; SELECT * FROM uneven; SET wsrep_on=OFF; ALTER TABLE uneven ADD b INT"
must run 1 "ALTER TABLE uneven ADD b TEXT"
diverges "an ALTER can fail on one node only" uneven
is_reported() { ctl_exits 1 1 status && ctl_said "failed on node2 with error 1060"; }
expect "and status reports it" eventually is_reported

scrub_start 3 --duty=100
for table in "${!cases[@]}"; do expect "${cases[$table]}" is_known "$table"; done
must scrub_stop 3

has_sent_more() { [ "$(status 2 wsrep_replicated)" -gt "$1" ]; }
# race FIRST SECOND TABLE...: node2 orders its statement before it has applied that of node1. It must not commit.
race() {
    local sent writer failures
    must tables_equal "1 2 3" t.gate
    sent=$(status 2 wsrep_replicated) failures=$(status 2 wsrep_local_cert_failures)
    must is_silent session gate "LOCK TABLES t.gate READ"
    must run 1 "INSERT INTO gate VALUES (); $1"
    run 2 "SET wsrep_sync_wait=0, wsrep_retry_autocommit=0; $2" 2>"$LS_WORK/answer" &
    writer=$!
    must wait_until 20 has_sent_more "$sent"
    must session gate "UNLOCK TABLES"
    wait "$writer"
    expect "$2 does not commit" grep -qE '^ERROR (1213|1062|1452) ' "$LS_WORK/answer"
    expect "  and the nodes are equal" tables_equal "1 2 3" "${@:3}"
    cert_failures=$(($(status 2 wsrep_local_cert_failures) - failures))
}
is_voted_down() {
    log_mark 1
    race "$@"
    expect_same "  certification has let it pass" 0 "$cert_failures"
    expect "  and a vote has discarded it" wait_until 20 log_adds 1 "vote on"
}
conflicts() {
    race "$@"
    expect_same "  it has failed certification" 1 "$cert_failures"
}

must run 1 "CREATE TABLE hashed (id INT PRIMARY KEY, k TEXT UNIQUE);
    CREATE TABLE zero (id INT PRIMARY KEY, k FLOAT UNIQUE);
    CREATE TABLE german (id INT PRIMARY KEY, k VARCHAR(9) COLLATE latin1_german2_ci UNIQUE);
    CREATE TABLE parent (a INT PRIMARY KEY, b INT, UNIQUE (a, b)); INSERT INTO parent VALUES (1, 1), (2, 2);
    CREATE TABLE by_index (id INT PRIMARY KEY, a INT, b INT, FOREIGN KEY (a, b) REFERENCES parent (a, b));
    CREATE TABLE by_key (id INT PRIMARY KEY, a INT, FOREIGN KEY (a) REFERENCES parent (a))"
conflicts "INSERT INTO hashed VALUES (1, 'a')" "INSERT INTO hashed VALUES (2, 'a')" t.hashed
is_voted_down "INSERT INTO zero VALUES (1, 0e0)" "INSERT INTO zero VALUES (2, -1e-60)" t.zero # rounds to -0
is_voted_down "INSERT INTO german VALUES (1, 'ß')" "INSERT INTO german VALUES (2, 'ss')" t.german
must run 1 "CREATE TABLE half (id INT PRIMARY KEY, k VARCHAR(9) COLLATE utf8mb4_unicode_ci UNIQUE)"
is_voted_down "INSERT INTO half VALUES (1, '½')" "INSERT INTO half VALUES (2, '1⁄2')" t.half
is_voted_down "DELETE FROM parent WHERE a = 1" "INSERT INTO by_index VALUES (1, 1, 1)" t.parent t.by_index
conflicts "DELETE FROM parent WHERE a = 2" "INSERT INTO by_key VALUES (1, 2)" t.parent t.by_key
must run 1 "CREATE TABLE middle (id INT PRIMARY KEY, code INT UNIQUE, a INT REFERENCES parent (a) ON DELETE CASCADE);
    CREATE TABLE by_code (id INT PRIMARY KEY, code INT REFERENCES middle (code));
    INSERT INTO parent VALUES (3, 3); INSERT INTO middle VALUES (4, 5, 3)"
is_voted_down "DELETE FROM parent WHERE a = 3" "INSERT INTO by_code VALUES (1, 5)" t.middle t.by_code
