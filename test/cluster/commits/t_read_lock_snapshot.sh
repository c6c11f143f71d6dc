# The files of a node under a lock that blocks commits have every commit for a plain server, also if that lock does not pause the
# provider. Without such a lock they may not, so `migrate switch` refuses a node that has crashed.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
NODE_CNF="innodb-flush-log-at-trx-commit=1"
test_begin
must cluster_start 1
must sql 1 "CREATE DATABASE d; CREATE TABLE d.t (id INT PRIMARY KEY AUTO_INCREMENT)"

inserts=$(printf 'INSERT INTO d.t VALUES (); %.0s' {1..10})
rows=0
# is_in_snapshot STATEMENTS: the server is killed the moment that they have returned, in the session that holds the lock.
is_in_snapshot() {
    rows=$((rows + 10))
    printf '%s\n' "$inserts $1;" "system kill -KILL $(node_pid 1)" | client 1 || return 1
    node_kill 1
    cp -a "$(node_dir 1)/data" "$(node_dir 1)/crashed"
    node_launch 1 --wsrep-on=OFF
    local found
    found=$(wait_until 60 sql 1 "SELECT COUNT(*) FROM d.t" 2>/dev/null)
    node_kill 1
    rm -r "$(node_dir 1)/data" && mv "$(node_dir 1)/crashed" "$(node_dir 1)/data" && values_are '=' "$rows" "$found"
}

expect "FLUSH TABLES WITH READ LOCK with wsrep_on=OFF" is_in_snapshot "SET wsrep_on = OFF; FLUSH TABLES WITH READ LOCK"
must node_start 1
expect "BACKUP STAGE BLOCK_COMMIT with wsrep_on=OFF" is_in_snapshot "SET wsrep_on = OFF; BACKUP STAGE START; BACKUP STAGE BLOCK_COMMIT"
must node_start 1
expect "a pause at innodb_flush_log_at_trx_commit=0" is_in_snapshot \
    "SET GLOBAL innodb_flush_log_at_trx_commit = 0; FLUSH TABLES WITH READ LOCK"

switch=("$(ctl_program)" --defaults-file="$(node_dir 1)/my.cnf" migrate switch --yes --to galera --provider=/usr/lib/galera/libgalera_smm.so)
expect "migrate switch refuses the crashed node" exits_with 4 "${switch[@]}"
expect "  and says why" ctl_said "not shut down cleanly"
expect "also as the bootstrap node" exits_with 4 "${switch[@]}" --bootstrap
expect "  for the same reason" ctl_said "not shut down cleanly"
