# An init_file that writes: on nodes that start together, on a donor, in a conflict, on a replica, on a node that is not Synced,
# and one that replaces the accounts and stops its server.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
SST=mariabackup
profile_without tls "a donor with TLS refuses an SST by mysqldump"
test_begin
must with_plugin
must cluster_prepare 3
file=$LS_WORK/init.sql
init=--init-file=$file
write_file() { printf '%s\n' "$@" >"$file" && chmod a+r "$file"; }
value() { sql "$1" "SET wsrep_sync_wait = 1; SELECT v FROM t.n"; }
runs_file() { wait_until 90 log_adds "$1" "Running init_file"; }

# The backup of an SST waits for the end of the file, so DDL in the file must not wait for that backup.
write_file "CREATE DATABASE t;" "CREATE TABLE t.n (id INT PRIMARY KEY, v INT);" "DELIMITER //" \
    "WHILE (SELECT variable_value FROM information_schema.global_status WHERE variable_name = 'wsrep_local_state') <> 2 DO DO SLEEP(0.1); END WHILE//" \
    "DELIMITER ;" "CREATE TABLE t.late (id INT PRIMARY KEY);" "INSERT INTO t.n VALUES (1, 0);"
log_mark 1
node_launch 1 --wsrep-new-cluster "$init" --lockstep-health-port="$(node_health_port 1)"
must runs_file 1
expect "a node is not healthy while its file runs" health_is 1 / 503
expect "  and lockstepctl says why" grep -q init_file <<<"$(ctl 1 status 2>&1)"
must node_start 2
must node_wait 1
expect "a node that becomes a donor completes its file and the SST" tables_equal "1 2" t.n t.late
expect "  and is healthy then" wait_until 20 health_is 1 / 200
must node_start 3

must node_stop 3
write_file "BEGIN;" "UPDATE t.n SET v = v + 1;" "SELECT SLEEP(2);" "COMMIT;" "UPDATE t.n SET v = v + 100;"
log_mark 3
node_launch 3 "$init"
must runs_file 3
sleep 1
must sql 1 "UPDATE t.n SET v = v + 10"
must node_wait 3
expect_different "a transaction of the file has lost a conflict" 0 "$(status 3 wsrep_local_bf_aborts)"
expect_same "  and is repeated once" 111 "$(value 1)"

# Without patches a named lock does not span the cluster, so the files overlap.
write_file "CREATE OR REPLACE TABLE t.late (id INT PRIMARY KEY);" "UPDATE t.n SET v = v + 1;" "UPDATE t.n SET v = v + 1;"
if has_patches; then
    printf '%s\n' "DROP TRIGGER IF EXISTS t.g;" "DO SLEEP(1);" "CREATE TRIGGER t.g BEFORE INSERT ON t.late FOR EACH ROW DO 0;" >>"$file"
fi
for i in 1 2 3; do node_kill $i; done
log_mark 1 2 3
for i in 1 2 3; do node_launch $i "$init"; done
for i in 1 2 3; do
    must node_wait $i
    expect "node$i, which starts together with the others, runs the whole file" log_adds $i "init_file has run to its end"
done
expect_same "  and every write counts once" 117 "$(value 2)"

must node_stop 3
write_file "FLUSH PRIVILEGES;" "CREATE USER rescued@localhost IDENTIFIED BY 'word';"
must node_start 3 "$init" --skip-grant-tables --wsrep-sst-method=skip
expect "a file runs under skip_grant_tables, and if the provider is loaded after InnoDB" \
    wait_until 20 client 1 --user=rescued --password=word -e "DO 0"

# The donor of an SST by mysqldump logs in to the joiner, which is Synced only after that.
must node_stop 3
must node_wipe 3
for i in 1 2; do must sql $i "SET GLOBAL wsrep_sst_auth = 'app:${MYSQL_PWD:-}', GLOBAL wsrep_sync_wait = 0"; done
by_dump=("$init" --wsrep-sst-method=mysqldump --wsrep-sst-receive-address="127.0.0.1:$(node_port 3)")
write_file "UPDATE t.n SET v = v + 1;"
node_launch 3 "${by_dump[@]}"
must wait_until 60 log_says 3 "Shifting PRIMARY -> JOINER"
kill -TERM "$(node_pid 3)"
expect "a node that waits to be Synced begins its shutdown" wait_until 10 log_says 3 "Shifting JOINER -> CLOSED"
expect "  without its file" log_says 3 "init_file has not run, because the server ends"
node_kill 3 # whatever its file, a joiner that still expects a dump does not complete its shutdown
for i in 1 2; do must wait_until 90 node_is_synced $i; done # its donor would go on, and dump into the next joiner
must node_wipe 3
node_launch 3 "${by_dump[@]}"
expect "otherwise it accepts connections, and runs its file later" wait_until 90 log_says 3 "init_file has run to its end"
expect_same "  once" 118 "$(value 1)"

must ctl 1 role --yes --replica node3
must node_stop 3
write_file "UPDATE t.n SET v = 0;" "DROP TABLE t.late;" "SET GLOBAL max_connect_errors = 77;"
must node_start 3 "$init"
expect_same "a replica skips the writes, and takes the settings" "118 77" "$(value 3) $(sql 3 "SELECT @@max_connect_errors")"
expect "the nodes are equal" tables_equal "1 2 3" t.n t.late
must node_stop 3

must node_stop 2
removal="DELETE FROM mysql.user WHERE user = 'rescued' ;"
has_patches || removal="DROP USER rescued@localhost ;" # such a node refuses direct writes to the grant tables
write_file "$removal" "CREATE OR REPLACE USER admin@localhost IDENTIFIED BY 'word' ;" \
    "GRANT ALL ON *.* TO admin@localhost WITH GRANT OPTION; " "DROP DATABASE IF EXISTS test ;" "FLUSH PRIVILEGES ;" "SHUTDOWN ;"
log_mark 2
node_launch 2 "$init"
expect "a file stops its server" ends_within 30 2
must node_is_dead 2
must node_start 2
for i in 1 2; do
    expect_same "  and has replaced the accounts of node$i" admin \
        "$(client $i --user=admin --password=word -Ne "SELECT user FROM mysql.user WHERE user IN ('admin', 'rescued', 'lockstep_init')")"
done
expect "  which returns without an SST" came_back_by_ist 2
