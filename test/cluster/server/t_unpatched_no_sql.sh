# A server without the SQL service for plugins starts without patches only if InnoDB syncs each commit, and says so. Its
# foreign keys cannot be read, which adds no conflict.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
node_options "server.patches=no"
mkdir "$LS_WORK/bin"
LC_ALL=C sed 's/sql_service_handler/sql_service_handle_/' "$(command -v mariadbd)" >"$LS_WORK/bin/mariadbd"
chmod -R 755 "$LS_WORK/bin"
PATH=$LS_WORK/bin:$PATH
export LS_NO_BINLOG=yes
must cluster_prepare 2
node_launch 1 --wsrep-new-cluster
expect "the node refuses to start" ends_within 30 1
advice=$(grep -om 1 'Set innodb_flush_log_at_trx_commit=1 in its configuration' "$(node_log 1)" | cut -d ' ' -f 2)
must is_value "$advice"
for i in 1 2; do NODE_CNF=$advice must node_configure $i; done
expect "and starts with the setting that it names" node_start 1 --wsrep-new-cluster
must sql 1 "CREATE DATABASE first; CREATE TABLE first.t (i INT PRIMARY KEY)"
for _ in 1 2 3; do
    advice+=$'\n'$(sql 1 "INSERT INTO first.t VALUES (1)" 2>&1 | sed -n 's/.*takes no writes.* under \[mysqld\]: //p' | tr ' ' '\n')
    must node_stop 1
    for i in 1 2; do NODE_CNF=$advice must node_configure $i; done
    must node_start 1 --wsrep-new-cluster
done
expect "it takes writes with the settings that it has named" sql 1 "INSERT INTO first.t VALUES (1)"
must node_start 2

must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE p (i INT PRIMARY KEY, v INT); CREATE TABLE c (i INT PRIMARY KEY, p INT, FOREIGN KEY (p) REFERENCES p (i));
    INSERT INTO p SELECT seq, 0 FROM seq_1_to_400"
change_rows() {
    local n
    echo "SET wsrep_sync_wait = 1; SELECT 1 FROM t.p WHERE 0; SET wsrep_sync_wait = 0;"
    for n in $(seq $(($1 * 200 - 199)) 2 $(($1 * 200))); do
        echo "BEGIN; UPDATE t.p SET v = 1 WHERE i = $n; INSERT INTO t.c VALUES ($n, $n); DELETE FROM t.p WHERE i = $n + 1; COMMIT;"
    done
}
change_rows 1 | client 1 &
first=$!
expect "changes of different parents do not conflict" client 2 < <(change_rows 2)
expect "on either node" wait $first
expect "the same rows everywhere" tables_equal "1 2" t.p t.c
