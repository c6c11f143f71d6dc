# `diagnose --report` writes the state, settings and logs of all nodes, without the markers that stand for passwords, keys and
# rows. They are planted in settings, logs, conflicts and running statements.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
test_begin
MARKERS='marker|6d61726b6572|7654321'
must with_plugin
node_options cert.log_conflicts=yes
must cluster_prepare 2
must node_start 1 --wsrep-new-cluster --report-password=7654321 --wsrep-log-conflicts=ON --innodb-print-all-deadlocks=ON
must node_start 2 --wsrep-log-conflicts=ON
must sql 1 "CREATE DATABASE shop; CREATE TABLE shop.c (id INT PRIMARY KEY, k VARBINARY(20) UNIQUE, v TEXT);
    INSERT INTO shop.c VALUES (7654321, 'marker-key', 'marker-row'), (2, 'marker-2', ''); CREATE USER u IDENTIFIED BY 'marker-password';
    SET GLOBAL init_connect = 'SET @a = \"marker\"'"
must eval "! sql 1 \"ALTER TABLE shop.c ADD CHECK (v = 'marker'), ADD marker_column UNKNOWN_TYPE\" 2>/dev/null"
must eval "! sql 1 \"CREATE TABLE shop.c (v TEXT DEFAULT 'marker-default', n INT DEFAULT 7654321)\" 2>/dev/null"
for i in 1 2; do
    must session_open loser$i $i
    session loser$i "BEGIN; UPDATE shop.c SET v = 'marker-lost' WHERE id = 7654321"
    must sql $((3 - i)) "UPDATE shop.c SET v = 'marker-won-$i' WHERE id = 7654321"
    must sql $i "DO (SELECT COUNT(*) FROM shop.c)"
    must grep -q '^ERROR 1213' <<<"$(session loser$i COMMIT)"
    must log_says $i 'Conflict: .*key 7654321'
done
must session_open waiter 1
session loser1 "BEGIN; UPDATE shop.c SET v = 'marker-held' WHERE k = 'marker-key'"
session_send waiter "DELETE /* marker */ FROM shop.c WHERE k = 'marker-key' OR id = 7654321"
must wait_until 60 eval "sql 1 \"SHOW GLOBAL STATUS LIKE 'Innodb_row_lock_current_waits'\" | grep -q '1$'"

# report NAME: unpacks it in $found.
report() {
    ctl_exits 0 1 diagnose --report "$LS_WORK/$1.tar.gz" && mkdir "$LS_WORK/$1" && tar -C "$LS_WORK/$1" -xzf "$LS_WORK/$1.tar.gz"
    found=$LS_WORK/$1/lockstep-report
    [ -d "$found" ]
}
has() { grep -qE -- "$2" "$found/$1"; }
has_no_marker() { ! grep -riE "$MARKERS" "$found"; }
must report first
expect "no marker is in the report" has_no_marker
expect_same "only its owner can read it" 600 "$(stat -c %a "$LS_WORK/first.tar.gz")"
expect "it has the blocker" has diagnosis.json '"waiter_statement": "DELETE FROM shop.c WHERE k = \? OR id = \?"'
for i in 1 2; do
    expect "node$i's state" has $i-node$i/status.json '"wsrep_local_state_comment": "Synced"'
    expect "  settings" has $i-node$i/settings.json '"innodb_autoinc_lock_mode": "2"'
    expect "  provider options" has $i-node$i/settings.json '"cert.log_conflicts": "(yes|YES)"'
    expect "  conflicts" has $i-node$i/conflicts.json '"table": "shop.c"'
    expect "  events" has $i-node$i/events.json 'node2 is Synced'
    expect "  and log" has $i-node$i/lockstep.log 'Shifting JOINED -> SYNCED \(TO: [0-9]+\)'
done
expect "the local error log has the server's lines" has 1-node1/error.log 'ready for connections|Starting MariaDB'
expect "a file is not overwritten" ctl_exits 4 1 diagnose --report "$LS_WORK/first.tar.gz"
expect "a missing directory is an error" ctl_exits 3 1 diagnose --report "$LS_WORK/nowhere/report.tar.gz"

session loser1 ROLLBACK
session_answer waiter
must node_stop 2
must node_stop 1
must exits_with 0 in_space 1 "$(ctl_program)" --defaults-file="$(node_dir 1)/my.cnf" diagnose --socket="$(node_dir 1)/sock" \
    --report "$LS_WORK/stopped.tar.gz"
tar -xzOf "$LS_WORK/stopped.tar.gz" >"$LS_WORK/stopped"
expect "a stopped node's report has its log" grep -q 'Shifting JOINED -> SYNCED' "$LS_WORK/stopped"
expect "  and no marker" eval "! grep -iE '$MARKERS' '$LS_WORK/stopped'"
