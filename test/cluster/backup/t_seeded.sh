# Nodes that are seeded by hand while clients write, as docs/reference/backup.md describes: a backup and a copy of a stopped
# member catch up by IST, and a backup that has diverged receives an SST, once its commits are named, although its seqno fits.
. "$(dirname "$0")/lib.sh"
need mariabackup
test_begin
NODES=4
for i in 1 2 3 4; do must node_prepare "$i"; done
must node_start 1 --wsrep-new-cluster
must node_start 2
must keys_table 1 t.k
# The process that reads the stored view loads no installed plugins, and must bear with their options.
must sql 1 "INSTALL SONAME 'simple_password_check'"
printf '[mariadbd]\nsimple-password-check-digits=0\n' >>"$(node_dir 3)/my.cnf"
load_start a 1 t.k
must load_grows a
data_of() { echo "$(node_dir "$1")/data"; }
backup=$LS_WORK/backup

# put NODE DIRECTORY: its data is a copy of that. The next start has no --wsrep-start-position, as in a container.
put() {
    rm -rf "$(data_of "$1")" "$(node_dir "$1")/started" && cp -a "$2" "$(data_of "$1")" && server_owns "$(data_of "$1")"
    log_mark "$1"
}
write_grastate() {
    printf '# GALERA saved state\nversion: 2.1\nuuid:    %s\nseqno:   %s\nsafe_to_bootstrap: %s\n' "$uuid" "$2" "$3" \
        >"$(data_of "$1")/grastate.dat" && server_owns "$(data_of "$1")"
}

must node_backup 2 "$backup" --galera-info
IFS=': ' read -r uuid seqno _ < <(cat "$backup"/*_galera_info)
must load_grows a
load_stop a
# Views and DDL come between the backup and its use.
must node_stop 2
must sql 1 "CREATE TABLE t.later (k VARCHAR(40) PRIMARY KEY); INSERT INTO t.later VALUES ('row')"
must node_start 2
load_start b 2 t.k
must load_grows b

must put 3 "$backup"
must write_grastate 3 $((seqno + 7)) 0
must node_start 3
load_stop b
expect "a backup catches up by IST" came_back_by_ist 3
expect "from InnoDB's position, not from the file's" log_adds 3 "This node is at seqno $seqno\\. "
expect "and has the same rows" tables_equal "1 2 3" t.k t.later

original=$(status 3 wsrep_gcomm_uuid)
must node_stop 3
must put 4 "$(data_of 3)"
log_mark 3
must sql 1 "INSERT INTO t.later VALUES ('after the copy')"
must node_start 4
expect "the original starts beside its copy" node_start 3
expect "neither needs an SST" came_back_by_ist 3 4
expect "four members" cluster_wait_size 4 1 2 3 4
expect_same "the original keeps its id" "$original" "$(status 3 wsrep_gcomm_uuid)"
expect_different "the copy has another" "$original" "$(status 4 wsrep_gcomm_uuid)"
expect "the same rows on all four" tables_equal "1 2 3 4" t.k t.later

# The backup was bootstrapped elsewhere and written to, and then its log was removed.
must node_kill 4
must put 4 "$backup"
must write_grastate 4 "$seqno" 1
must node_start 4 --wsrep-cluster-address=gcomm:// --wsrep-cluster-name=elsewhere \
    --wsrep-provider-options="gmcast.listen_addr=tcp://127.0.0.1:$(node_ist_port 4);gcache.size=64M"
must sql 4 "INSERT INTO t.k VALUES ('diverged')"
must node_stop 4
must rm "$(data_of 4)"/lockstep-*.sst
log_mark 4
node_launch 4
expect "a diverged backup keeps its commits" ends_within 60 4
discard=$(grep -o 'log.discard=[0-9a-f:-]*' "$(node_log 4)" | tail -n 1)
must sed -i "s#gcache.size=#$discard;&#" "$(node_dir 4)/my.cnf"
must node_start 4
expect "once they are named, it says why it needs an SST" log_adds 4 "IST is not possible from this node's position.*it has diverged"
expect "and receives one" log_adds 4 "SST received:"
expect "the same rows at last" tables_equal "1 2 3 4" t.k t.later
for name in a b; do expect "nothing of load $name is lost" nothing_lost "$name" 3 t.k; done
