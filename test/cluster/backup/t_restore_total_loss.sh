# After the loss of all data, one restore, one init, and invite and join bring a cluster back: on a data directory that is a mount
# point, and with the lost cluster's option files, whether lockstepctl or an operator has written them.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/hosts.sh"
. "$(dirname "$0")/lib/setup.sh"
test_begin
mkdir "$LS_WORK/srv"
must hosts_make 2
store=file:///srv/lockstep
must server_up 1
must query 1 "CREATE DATABASE shop; CREATE TABLE shop.item (id INT PRIMARY KEY); INSERT INTO shop.item VALUES (1);
    CREATE EVENT shop.nightly ON SCHEDULE EVERY 1 DAY STARTS NOW() + INTERVAL 1 DAY DO DO 1"
must runs 0 1 init production
must runs 0 1 backup "$store"
must query 1 "INSERT INTO shop.item VALUES (2)"
must runs 0 1 archive "$store" --once
restore=(restore "$store" --to latest --datadir /var/lib/mysql --yes)
expect "a running server's files are not moved" refuses 4 1 "Stop it first" "${restore[@]}" --move-aside /var/lib/mysql.old
must server_down 1
must on 1 sh -c "echo 'max_connections = 77' >>$NODE_FILE"

say "  a new machine with an operator's option file"
must on 2 mount --bind /var/lib/mysql /var/lib/mysql
must on 2 sh -c "cat >/etc/mysql/mariadb.conf.d/99-own.cnf" <<CNF
[galera]
wsrep_on = ON
wsrep_provider = /usr/lib/lockstep/liblockstep.so
wsrep_cluster_address = gcomm://127.0.0.8,127.0.0.9
wsrep_node_address = 127.0.0.8
wsrep_provider_options = "gmcast.listen_addr=tcp://127.0.0.8:4567; log.retention=P2D"
binlog_format = ROW
CNF
expect "init does not yet touch it" refuses 4 2 "If that cluster is lost" init production --yes
expect "a restore says what to do with the package's files" refuses 4 2 "add --move-aside DIR" "${restore[@]}"
expect "which cannot stay inside" refuses 4 2 "outside of" "${restore[@]}" --move-aside /var/lib/mysql/old
must runs 0 2 "${restore[@]}" --move-aside /var/lib/mysql.old
expect "it names the next step" ctl_said "run 'lockstepctl init NAME'"
expect "and has kept the files" on 2 test -f /var/lib/mysql.old/ibdata1
expect "init shows the lines that it would take out" unchanged 0 2 "Comment out wsrep-on in .*99-own.cnf" init production --dry-run
expect "and asks" unchanged 4 2 "Add --yes" init production
must runs 0 2 init production --yes
expect "the first node has the rows" has_rows 2 1,2
expect_same "its event, and the operator's provider option" "ENABLED 1" \
    "$(query 2 "SELECT status, @@wsrep_provider_options LIKE '%log.retention = P2D%' FROM mysql.event" | xargs)"

say "  an old machine with the option file of init"
invited=$(invitation 2)
expect "join leaves a node with data alone" refuses 4 1 "move its data aside" join "$invited" --yes
must on 1 sh -c "mkdir -m 700 /var/lib/mysql.old && find /var/lib/mysql/ -mindepth 1 -maxdepth 1 -exec mv -t /var/lib/mysql.old {} +"
must runs 0 1 join "$invited" --yes
expect "without them it joins" has_rows 1 1,2
expect_same "and keeps the operator's setting" "77 0.0.0.0" "$(query 1 "SELECT @@max_connections, @@bind_address" | xargs)"
expect_same "the event is the cluster's, so only the writer runs it" "ON ENABLED 0" \
    "$(status_of 1 lockstep_transparent) $(query 1 "SELECT status, originator FROM mysql.event" | xargs)"
