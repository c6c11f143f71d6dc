# shellcheck shell=bash
# Each ingredient of the production profile is in effect, on a node that has joined by SST, and the comparison at the end of
# a test finds a difference.
PROFILE=production PROFILE_WITHOUT='' SST=mariabackup
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
test_begin
must with_plugin
must cluster_start 2
data=$(node_dir 2)/data
ask() { production_asks 2 "$1" | paste -s | tr '\t' ' '; }
is_positive() { [ "$(ask "$1")" -gt 0 ]; }
fails() { ! "$@"; }

expect_same "schema: the SST has brought its rows" 50 "$(ask "SELECT COUNT(*) FROM production.customer")"
must keys_table 1 t.k
load_start a 1 t.k
expect "a load writes to it too" wait_until 60 is_positive "SELECT COUNT(*) - 51 FROM production.customer"
load_stop a
for part in p0 p1 p2; do
    expect "triggers have filled partition $part" is_positive "SELECT COUNT(*) FROM production.ledger PARTITION ($part)"
done
expect "the foreign key holds" refused 1452 2 "INSERT INTO production.invoice VALUES (NULL, 0, -1, 1)"
expect "the sequence numbers the invoices" is_positive "SELECT COUNT(DISTINCT number) = COUNT(*) FROM production.invoice"

must sql 1 "CREATE EVENT t.once ON SCHEDULE AT NOW() + INTERVAL 1 SECOND ON COMPLETION PRESERVE DO INSERT INTO t.k VALUES ('by-event')"
expect "events: the scheduler runs one" wait_until 60 is_positive "SELECT COUNT(*) FROM t.k WHERE k = 'by-event'"

gtid=$(sql 1 "INSERT INTO t.k VALUES ('top-secret'); SELECT WSREP_LAST_WRITTEN_GTID()")
expect "binlog: the other node logs a commit under its GTID, $gtid" \
    grep -qw "GTID 7-1-${gtid#7-1-}" <(ask "SHOW BINLOG EVENTS IN '$(sql 2 "SHOW MASTER STATUS" | cut -f 1)'")

must sql 1 "CREATE TABLE t.clear (k VARCHAR(40) PRIMARY KEY) ENCRYPTED=NO PAGE_COMPRESSED=0;
    CREATE TABLE t.hidden (k VARCHAR(40) PRIMARY KEY) PAGE_COMPRESSED=0; CREATE TABLE t.packed (k TEXT, id SERIAL) ENCRYPTED=NO;
    INSERT INTO t.clear VALUES ('top-secret'); INSERT INTO t.hidden VALUES ('top-secret');
    INSERT INTO t.packed (k) VALUES (CONCAT('literal', REPEAT('z', 1000)))"
must tables_equal "1 2" t.packed
must sql 2 "FLUSH TABLES t.clear, t.hidden, t.packed FOR EXPORT"
expect_same "encryption, log_key: no file shows a row, except the table that asks for it" "$data/t/clear.ibd" "$(grep -rl top-secret "$data")"
expect_same "compression: lz4 leaves a row's text on disk, but not its repetitions" literalz "$(grep -aoE 'literalz(z{999})?' "$data/t/packed.ibd")"

expect_same "time_zone: of the server, in winter and in summer" "08:30:00 09:30:00" \
    "$(ask "SELECT TIME(FROM_UNIXTIME(1736942400)), TIME(FROM_UNIXTIME(1752580800))")"
expect_same "and of the tools" 08:30 "$(date -d @1736942400 +%R)"

MYSQL_PWD='' expect "password: root is refused without it" refused 1045 2 "DO 1"
expect_same "the server does not inherit it" 0 "$(grep -zc ^MYSQL_PWD= "/proc/$(node_pid 2)/environ")"
expect "lockstepctl logs in to all nodes" ctl_exits 0 1 verify production

expect "mariabackup: its group is all that it needs to log in" \
    exits_with 0 env -u MYSQL_PWD mariabackup --defaults-file="$(node_dir 2)/my.cnf" --backup --target-dir="$LS_WORK/backup"

expect "tls: between the nodes" log_says 2 "connection established to .*ssl://"
expect "and for clients" client 2 --user=app --protocol=tcp --host=127.0.0.1 --port="$(node_port 2)" --ssl-ca="$LS_WORK/profile/ca.pem" \
    --skip-ssl-verify-server-cert -e "DO 1"
expect "which have used it" test "$(status 2 Ssl_finished_accepts)" -gt 0

# The shortest of many syncs in the server's environment. They are of a file in memory, which takes microseconds by itself.
shortest_sync_us() {
    local environment
    mapfile -d '' environment <"/proc/$(node_pid 2)/environ"
    env -i "${environment[@]}" LD_PRELOAD="$(grep -om 1 '/.*/sync_delay.so' "/proc/$(node_pid 2)/maps")" /usr/bin/python3 -c 'import os, timeit
file = os.memfd_create("synced")
print(int(1e6 * min(timeit.timeit(lambda: sync(file), number=1) for sync in [os.fsync, os.fdatasync] * 20)))'
}
expect "slow_syncs: the library in the server makes each take 2 ms" test "$(shortest_sync_us)" -ge 2000

expect "the schema is equal on both nodes" production_holds
shift_row() { sql 2 "SET wsrep_on=OFF; UPDATE production.ledger SET booked = booked + INTERVAL $1 DAY ORDER BY invoice, amount LIMIT 1"; }
must shift_row 1
expect "a row that differs on one node is found" fails production_holds
must shift_row -1
must sql 1 "INSERT INTO production.ledger (invoice, amount) VALUES (-1, 1)"
expect "so is a part of a transaction on all nodes" fails production_holds
must sql 1 "DELETE FROM production.ledger WHERE invoice = -1"
