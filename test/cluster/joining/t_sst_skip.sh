# wsrep_sst_method=skip: the data of a new member were brought by hand, and nobody is asked for them. What was
# written since is missing, and said to be.
. "$(dirname "$0")/lib.sh"
test_begin
NODES=2
must node_prepare 1
must node_start 1 --wsrep-new-cluster
must keys_table 1 t.k
must sql 1 "INSERT INTO t.k VALUES ('before')"
must node_stop 1
SST=skip must node_prepare 2
must rm -rf "$(node_dir 2)/data"
must cp -a "$(node_dir 1)/data" "$(node_dir 2)/data"
must rm -f "$(node_dir 2)/data"/grastate.dat "$(node_dir 2)/data"/lockstep* "$(node_dir 2)/data"/gvwstate.dat
must node_start 1 --wsrep-new-cluster
must sql 1 "INSERT INTO t.k VALUES ('since the copy')"
touch "$(node_dir 2)/started" # so that it is asked for its position, as systemd's unit does
must node_start 2
expect "it is a member" cluster_wait_size 2 1 2
expect "it says that something is missing" log_says 2 "if any, are lost on this node"
must sql 2 "SET SESSION wsrep_on=OFF; INSERT INTO t.k VALUES ('since the copy')"
must sql 2 "INSERT INTO t.k VALUES ('after')"
expect "with the same rows" tables_equal "1 2" t.k
