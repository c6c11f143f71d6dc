# shellcheck shell=bash
# Two nodes create tables with one constraint name at once. The names are so long that the cause comes late in the server's message.
# All nodes commit afterwards.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
NODE_CNF=$'log-bin=bin\nlog-slave-updates'
test_begin
must cluster_start 3
long=$(printf 'ж%.0s' {1..48})
run() { timeout 30 mariadb --no-defaults -u root -S "$(node_dir "$1")/sock" --skip-ssl --default-character-set=utf8mb4 -Ne "$2"; }
must keys_table 1 t.k
must run 1 "CREATE DATABASE d$long; USE d$long; CREATE TABLE p1 (id INT PRIMARY KEY) SELECT 1 id; CREATE TABLE p2 (id INT PRIMARY KEY) SELECT 1 id"
must tables_equal "1 2 3" t.k

pids=()
for i in 1 2; do
    run $i "USE d$long; CREATE TABLE t$i$long (id INT PRIMARY KEY, CONSTRAINT fk FOREIGN KEY (id) REFERENCES p$i (id))
        SELECT id FROM p$i WHERE SLEEP(1) = 0" &
    pids+=($!)
done
wait "${pids[@]}"
expect "the third node commits" sql_within 30 3 "INSERT INTO t.k VALUES ('after')"
expect "  and has taken the error for one of the data" eval '! log_says 3 "It is applied again"'
