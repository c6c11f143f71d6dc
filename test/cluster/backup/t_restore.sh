# The whole cluster goes back: to snapshots of all disks that were taken one after the other, then to a backup of one
# server by mariabackup. Each time it is one cluster with the same rows, writes go on, and nothing written since is lost.
. "$(dirname "$0")/lib/start.sh"
need mariabackup
test_begin
must cluster_start 3
must keys_table 1 t.k
row() { must sql "$1" "INSERT INTO t.k VALUES ('$2')"; }
has() { [ "$(sql "$1" "SET SESSION wsrep_sync_wait=15; SELECT COUNT(*) FROM t.k WHERE k = '$2'")" = "${3:-1}" ]; }

# A disk as it is at one moment, under a server that does not know of it: the process stands still meanwhile.
snapshot() {
    kill -STOP "$(node_pid "$1")"
    cp -a --reflink=auto "$(data_of "$1")" "$LS_WORK/snapshot$1"
    kill -CONT "$(node_pid "$1")"
}
backup=$LS_WORK/backup
for i in 1 2 3; do
    row $i "before $i"
    must snapshot $i
    node_kill $i # another one leads
    must node_start $i
done
must mariabackup --no-defaults --backup --target-dir="$backup" --user=root --socket="$(node_dir 2)/sock" \
    --datadir="$(data_of 2)" >"$LS_WORK/mariabackup" 2>&1
row 1 "after the backup"

go_back() {
    for i in 1 2 3; do node_kill $i; done
    for i in 1 2 3; do rm -rf "$(data_of $i)" && cp -a --reflink=auto "$LS_WORK/snapshot$i" "$(data_of $i)"; done
}
# The latest first: a majority of older ones would go on without it.
go_back
log_mark 3
node_launch 3
must wait_until 30 log_adds 3 "waiting for a primary component"
for i in 1 2; do node_launch $i; done
for i in 1 2 3; do must node_wait $i 90; done
expect "snapshots of all, the latest started first: one cluster" cluster_wait_size 3 1 2 3
expect "with what the latest one has" has 1 "before 3"
expect "the same rows everywhere" tables_equal "1 2 3" t.k

# The third is forgotten, and found again after the others were restarted together.
go_back
for i in 1 2; do node_launch $i; done
for i in 1 2; do must node_wait $i 90; done
row 1 "without the third"
for i in 1 2; do node_kill $i; done
log_mark 3
for i in 3 2 1; do node_launch $i; done
for i in 1 2; do must node_wait $i 90; done
expect "older snapshots of a quorum have lost a commit" has 1 "before 3" 0
expect "the node that has it does not join" ends_within 90 3
expect "and names it" log_adds 3 "These commits would be lost.*log.discard="
node_kill 3
must node_start 3 "$(with_option 3 "$(named_discard 3)")"
expect "one comes later: one cluster" cluster_wait_size 3 1 2 3
expect "with what was written without it" has 3 "without the third"
expect "the same rows everywhere" tables_equal "1 2 3" t.k

# By mariabackup, as docs/operating/disaster-recovery.md has it: one is restored and founds the cluster, the others are empty.
for i in 1 2 3; do node_wipe $i; done
must mariabackup --prepare --target-dir="$backup" >>"$LS_WORK/mariabackup" 2>&1
rm -rf "$(data_of 1)" && cp -a "$backup" "$(data_of 1)"
server_owns "$(data_of 1)"
must node_start 1 --wsrep-new-cluster
for i in 2 3; do must node_start $i; done
expect "a backup: one cluster" cluster_wait_size 3 1 2 3
expect "with what is in it" has 3 "before 3"
expect "and nothing else" has 3 "after the backup" 0
row 2 "after all"
expect "the same rows everywhere at last" tables_equal "1 2 3" t.k

# One member gets old files in a running cluster, without lockstep*, as docs/operating/backup.md advises.
member=$(status 3 wsrep_gcomm_uuid)
rm -rf "$LS_WORK/snapshot3"
must snapshot 3
row 3 "after its snapshot"
node_kill 3
rm -rf "$(data_of 3)" "$LS_WORK"/snapshot3/lockstep* && mv "$LS_WORK/snapshot3" "$(data_of 3)"
must node_start 3
expect_different "one node with old files joins as a new member" "$member" "$(status 3 wsrep_gcomm_uuid)"
expect "in place of the old one" cluster_wait_size 3 1 2 3
expect "and has what it acknowledged since" has 3 "after its snapshot"
