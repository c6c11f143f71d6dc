# docs/operating/failures.md: the disks of all nodes fill under writes. Nothing but freed space brings the cluster back.
DATA=/var/lib/mysql
for i in 1 2 3; do
    shell $i "systemctl stop mariadb; mv $DATA /root/data; mkdir $DATA; mount -t tmpfs -o size=600m data $DATA
        cp -a /root/data/. $DATA; printf '[mysqld]\nlog_bin=binlog\n' >/etc/mysql/mariadb.conf.d/70-binlog.cnf; systemctl start mariadb"
    must all_synced 1 2 3
done
leave_mib() { shell "$1" "head -c \$((\$(df --output=avail $DATA | tail -n 1) - $2 * 1024))K /dev/zero >>$DATA/filler || true"; }
status_has() { typed "$1" "lockstepctl status"; cp "$LS_WORK/output.$1" "$LS_WORK/output" && output_has "$2"; }
waits_for_space() { on "$1" systemctl status mariadb | grep "Waiting for free space" >/dev/null; }
must ask 1 "CREATE TABLE shop.bulk (id SERIAL, b BLOB)"
shell 3 "fallocate --keep-size -l 100M $DATA/binlog.000001; mariadb -e 'FLUSH LOCAL BINARY LOGS'"

section operating/failures.md "A disk is full"
leave_mib 3 150
must until_true status_has 1 "low on disk space"
prints "is low on disk space"
leave_mib 3 30
must until_true status_has 1 "db3: is missing"
prints "its disk is full"
EXIT=1 shell 3 "lockstepctl status"
says "db3: has a full disk"
never_says "crashed|is unreachable|lockstepctl (remove|recover)"
step 3 "PURGE BINARY LOGS"
expect "that brings the node back" all_synced 1 2 3

leave_mib 3 30
must until_true status_has 1 "db3: is missing"
leave_mib "1 2" 30
must until_true status_has 1 "db2: has a full disk"
says "db1: has a full disk"
says "db3: is missing: its disk is full"
leave_mib 2 0
on 1 timeout 60 mariadb shop -e "INSERT INTO bulk (b) SELECT REPEAT('x', 4000) FROM seq_1_to_1750" 2>/dev/null
# The node aborts only if InnoDB needs space before the log does. Otherwise it disconnects.
on 2 systemctl kill --signal=KILL mariadb
expect "the restart after a crash waits" until_true waits_for_space 2
for i in 1 2 3; do
    expect "status on db$i names a full disk" status_has $i "full disk|disk is full"
    never_says "several nodes|lockstepctl remove"
done
shell "1 2 3" "rm $DATA/filler"
expect "the cluster returns by itself" all_synced 1 2 3
expect "and is healthy" until_true status_has 2 "healthy, 3 members"
shell 1 "lockstepctl verify"
