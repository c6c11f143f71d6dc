# docs/quickstart.md. It leaves a cluster of db1, db2 and db3 with row 1 in shop.item, on which the next pages build.
must hosts_up 1 2 3
section quickstart.md "Quick start"
untested scripts/package "test/manual/run has run it"
TOGETHER=1 step "1 2 3" "apt install"
for i in 1 2 3; do
    EDIT="s/= db1/= db$i/; s/= 10.0.0.1/= 10.0.0.$i/" append $i /etc/mysql/mariadb.conf.d/61-lockstep.cnf wsrep_cluster_address
done
step 1 galera_new_cluster
step 1 wsrep_cluster_status
prints Primary
step "2 3" "systemctl start mariadb"
must all_synced 1 2 3
step 1 "lockstepctl status"
prints "Cluster production"
step 1 "CREATE DATABASE shop"
step 3 "SELECT * FROM shop.item"
says '^1$'
