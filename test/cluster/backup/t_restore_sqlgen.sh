# After random schemas and concurrent SQL, a restore has the cluster's rows, definitions and accounts. SEEDS="7 8" runs other seeds of
# test/sqlgen. Each seed's backup has the data of the seed before it.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
test_begin
# A cached thread can pass error 1213 on to a new connection (docs/reference/server-faults.md).
NODE_CNF="thread-cache-size=0
log-bin-trust-function-creators"
must cluster_start 3

sqlgen() { PYTHONPATH=$LS_ROOT/test /usr/bin/python3 -B -m sqlgen.restore "$@"; }
restored_equals() {
    restores_to 0 4 --to latest && node_start 4 --wsrep-new-cluster && sqlgen compare "$(node_dir 1)" "$(node_dir 4)"
}
for seed in ${SEEDS:-1798782255 1798782262 5012}; do
    must backs_up 0 1
    must sqlgen load "$seed" "$(node_dir 1)" "$(node_dir 2)" "$(node_dir 3)"
    # An admin that did not exist at CREATE ROLE gets the role only when the server reads the tables again, as node4 does.
    must sql 1 "FLUSH PRIVILEGES"
    must archive_all 1
    expect "seed $seed: a restore equals the cluster" restored_equals
    node_kill 4
done
