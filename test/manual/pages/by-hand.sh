# A cluster of db1, db2 and db3 without TLS, from the example configuration, with row 1 in shop.item.
must hosts_up 1 2 3
TOGETHER=1 shell "1 2 3" "apt install ./lockstep_*.deb && systemctl stop mariadb"
for i in 1 2 3; do
    shell $i "sed -i -E 's/^#([a-z])/\\1/; s/= db1/= db$i/; s/= 10.0.0.1/= 10.0.0.$i/' /etc/mysql/mariadb.conf.d/61-lockstep.cnf"
done
shell 1 galera_new_cluster
shell "2 3" "systemctl start mariadb"
must all_synced 1 2 3
shell 1 "lockstepctl admin-login --yes"
must ask 1 "CREATE DATABASE shop; CREATE TABLE shop.item (id INT PRIMARY KEY); INSERT INTO shop.item VALUES (1)"
