# shellcheck shell=bash
# A node has the cluster's GTID domain on its disk by the time it has a position, so a crash of all nodes right after a join
# cannot leave it in another domain.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
profile_without encryption "mariadb-binlog reads no encrypted file"
NODE_CNF="log-bin=bin
log-slave-updates
wsrep-gtid-mode=ON"
test_begin
must cluster_prepare 2
must node_start 1 --wsrep-new-cluster --wsrep-gtid-domain-id=7
must keys_table 1 t.before
node_launch 2
# Without a pause, since the fault lasts less than a second.
until grep -qs "SST received:" "$(node_log 2)"; do
    must test "$SECONDS" -lt 200 >/dev/null
    sleep 0.01
done
must kill -STOP "$(node_pid 2)"
! has_patches || expect_same "the joiner has stored the domain" 7 "$(cut -d : -f 2 "$(node_dir 2)/data/lockstep-gtid-domain.dat")"
for i in 1 2; do node_kill $i; done
for i in 1 2; do node_launch $i; done
for i in 1 2; do must node_wait $i 180; done
for i in 1 2; do expect_same "node$i is in that domain" 7 "$(sql $i "SELECT @@wsrep_gtid_domain_id")"; done
logs_ddl() { mariadb-binlog --no-defaults "$(node_dir "$1")"/data/bin.0* | grep -q "t.before"; }
expect "the donor's binary log has the earlier DDL" logs_ddl 1
expect "the joiner's lacks it" eval "! logs_ddl 2"
