# docs/operating/disaster-recovery.md, on a cluster of db1, db2 and db3 with row 1 in shop.item.
RECOVERY=operating/disaster-recovery.md

# rebuild I: steps 2 to 4 of "Rebuild one node".
rebuild() {
    local fragment
    for fragment in "mv -t /var/lib/mysql.old" "systemctl start mariadb" "lockstepctl wait"; do
        borrow $RECOVERY "Rebuild one node" "$1" "$fragment"
    done
    shell "$1" "rm -r /var/lib/mysql.old"
}

# A host that has lost power comes back with MariaDB kept from starting.
lose() {
    must on "$1" systemctl disable --quiet mariadb
    machine_kill "$1"
}
bring_back() { must host_boot "$1" && rebuild "$1"; }

section $RECOVERY "Rebuild one node"
step 1 "lockstepctl status"
USED+=("mv -t /var/lib/mysql.old" "systemctl start mariadb" "lockstepctl wait")
rebuild 3
expect "db3 has the row again" has_items 3 1

section $RECOVERY "A survivor is running"
must all_synced 1 2 3
must space_cut 3 # so that it loses both at the same moment
for i in 1 2; do lose $i; done
must space_mend 3
must until_true status_is 3 wsrep_cluster_status non-Primary
ANSWER=y step 3 "lockstepctl recover"
ANY_NUMBER=1 prints SURVIVOR
expect "db3 takes writes" ask 3 "INSERT INTO shop.item VALUES (2)"
for i in 1 2; do bring_back $i; done
must all_synced 1 2 3
step 3 "lockstepctl status"
expect "the rebuilt nodes have both rows" has_items 1 1,2

# Two of three nodes have quorum, so db3 gets the weight of the page's three missing nodes.
section $RECOVERY "The survivors are stopped or waiting to start"
shell 3 "lockstepctl set pc.weight=3"
must until_true status_is 1 wsrep_cluster_weight 5
must space_cut 1
must ask 2 "INSERT INTO shop.item VALUES (3)"
must space_cut 3
for i in 1 2 3; do lose $i; done
for i in 1 3; do must space_mend $i; done
for i in 1 2; do must host_boot $i; done
must until_true on 1 ssh -nq db2 true
EXIT=4 step 1 --dry-run
ANY_NUMBER=1 EDIT='s/db3, db4, db5/db3/' prints SURVIVOR
ANSWER=y step 2 "ssh -n db1"
says "Start the other survivors normally"
says "Rebuild db3:"
shell 1 "systemctl start mariadb"
must all_synced 1 2
bring_back 3
must all_synced 1 2 3
step 1 "lockstepctl status"
expect "db1 has the row that only db2 had" has_items 1 1,2,3

# diverge ROW: db3 is forced beside the running cluster and takes that row. Its next start is refused.
diverge() {
    must all_synced 1 2 3
    must space_cut 3
    must until_true status_is 3 wsrep_cluster_status non-Primary
    shell 3 "lockstepctl set pc.bootstrap=1"
    must until_true ask 3 "INSERT INTO shop.item VALUES ($1)" 2>/dev/null
    shell 3 "systemctl stop mariadb"
    must space_mend 3
    must all_synced 1 2
    # The only member of a component resumes it, unless the other one's leader answers at once.
    must until_true on 3 sh -c 'ssh -nq db1 true && ssh -nq db2 true'
    EXIT=1 shell 3 "systemctl start mariadb"
    shell 3 "systemctl stop mariadb"
}

section $RECOVERY "A start is refused because commits would be lost"
diverge 4
step 3 journalctl
says "log\.discard=[0-9a-f-]+:[0-9]+"
discard=$(grep -oE 'log\.discard=[0-9a-f-]+:[0-9]+' "$LS_WORK/output" | tail -n 1)
shell 3 "options=\$(my_print_defaults --mysqld | sed -n 's/^--wsrep.provider.options=//p' | tail -n 1)
    printf '[mysqld]\nwsrep_provider_options=\"%s\"\n' \"\$options;$discard\" >/etc/mysql/mariadb.conf.d/99-discard.cnf
    systemctl start mariadb
    rm /etc/mysql/mariadb.conf.d/99-discard.cnf"
must all_synced 1 2 3
expect "the discarded row is gone" has_items 3 1,2,3
diverge 5
shell "1 2" "systemctl stop mariadb"
ANSWER=y step 3 --keep-commits
for i in 1 2; do rebuild $i; done
must all_synced 1 2 3
step 1 "lockstepctl status"
expect "the kept row is on the other nodes" has_items 1 1,2,3,5

section $RECOVERY "Restore the whole cluster from a backup"
borrow operating/backup.md "Take a physical backup" 1 "mariabackup --backup"
says "completed OK!"
must ask 2 "INSERT INTO shop.item VALUES (6)"
TOGETHER=1 step "1 2 3" "systemctl stop mariadb"
step "1 2 3" "mv -t /var/lib/mysql.old"
step 1 --copy-back
step "2 3" "systemctl start mariadb"
must all_synced 1 2 3
expect "the cluster has the rows of the backup" has_items 3 1,2,3,5
shell 3 "lockstepctl status"
