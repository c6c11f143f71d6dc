# Two hosts of one name that join at once, a clone of a member's disk, and nodes that get new addresses.
# shellcheck source=test/cluster/lib/machines.sh
. "$(dirname "$0")/lib/machines.sh"
test_begin
must hosts_make 4
must server_up 1
must query 1 "CREATE DATABASE t; CREATE TABLE t.k (id INT PRIMARY KEY); INSERT INTO t.k VALUES (1)"
expect "move refuses a machine that is no node" runs 4 1 move --yes
must runs 0 1 init production
must runs 0 2 join --yes "$(invitation 1)"

say "  two hosts named db3, with invitations of two nodes"
# Neither server starts before one command has ended, so neither host is a member when the other asks.
join_as_db3() {
    on "$1" lockstepctl join --yes --name db3 "$2" \
        --start-command 'until [ -e /root/go ]; do sleep 0.2; done; exec mariadbd --user=mysql >>/var/log/lockstep-mariadb.log 2>&1' \
        >"$LS_WORK/join$1.out" 2>&1 </dev/null
    echo "$1" >"$LS_WORK/ended$?"
}
words=("$(invitation 1)" "$(invitation 2)")
join_as_db3 3 "${words[0]}" &
first=$!
join_as_db3 4 "${words[1]}" &
second=$!
expect "one is refused" wait_until 60 test -s "$LS_WORK/ended4"
for i in 3 4; do must on $i touch /root/go; done
wait $first $second
must test -s "$LS_WORK/ended0" -a -s "$LS_WORK/ended4"
third=$(<"$LS_WORK/ended0") spare=$(<"$LS_WORK/ended4")
expect "with the reason" grep -q "is joining as db3. Give another --name" "$LS_WORK/join$spare.out"
expect "and is not set up" on "$spare" test ! -e "$NODE_FILE"
must turns_healthy 1

# clone_to_spare: db2's settings and files, with their inodes, as a snapshot of its disk has them.
clone_to_spare() {
    local from=$LS_WORK/db2 to=$LS_WORK/db$spare
    machine_kill "$spare" && machine_kill 2 && rm -rf "${to:?}"/{etc,var/lib/mysql} && : >"$(server_log "$spare")" &&
        cp -a "$from/etc" "$to" && mv "$from/var/lib/mysql" "$to/var/lib" && cp -a "$to/var/lib/mysql" "$from/var/lib" &&
        host_boot 2 && host_boot "$spare"
}
clone_says() { grep -qE "$1" "$(server_log "$spare")"; }

say "  a clone of db2"
must clone_to_spare
must edit_list "$spare" "${LS_HOST[$spare]}"
must server_launch "$spare"
expect "with a list of its own it waits" wait_until 90 clone_says "may be a copy"
expect "and has not dialled production" eval '! clone_says "connection established"'
must machine_kill "$spare" && must host_boot "$spare"
must edit_list 2 "${LS_HOST[2]}"
expect "the original returns with a list of itself" server_up 2

must edit_list "$spare" "${LS_HOST[1]}"
must server_launch "$spare"
expect "with production's list it is refused" wait_until 90 clone_says "remove its grastate.dat and lockstep-identity.sst"
must machine_kill "$spare" && must host_boot "$spare"
must on "$spare" rm /var/lib/mysql/{grastate.dat,lockstep-identity.sst}
must server_launch "$spare"
expect "after that advice, it names the address" wait_until 90 clone_says "announces the address ${LS_HOST[2]}:4567, where the member db2 is running"
expect "and exits" wait_until 90 has_no_server "$spare"
expect "before an SST" eval '! clone_says WSREP_SST'
must on "$spare" sed -i "s/^\(wsrep_node_address *=\).*/\1 ${LS_HOST[$spare]}/; s/^\(wsrep_node_name *=\).*/\1 clone/" "$NODE_FILE"
expect "with its own address and name it joins" server_up "$spare"
must runs 0 1 remove clone --yes
must machine_kill "$spare"

say "  new addresses"
expect "move changes nothing on a node that has not moved" eval 'runs 0 2 move --yes && ctl_said "Nothing was changed"'
must server_down 2
old=${LS_HOST[2]}
must on 2 sed -i "s#sst.transport=group#&;gmcast.listen_addr=tcp://$old:4567#" "$NODE_FILE"
must on 2 sh -c "printf '[mysqld]\\nwsrep_node_incoming_address=$old:3306\\n' >/etc/mysql/mariadb.conf.d/55-own.cnf"
must readdress 2 102
expect "the old address in another file is named" eval 'runs 4 2 move --yes && ctl_said "incoming-address in .*55-own.cnf, line 2"'
must on 2 sed -i "s/$old/${LS_HOST[2]}/" /etc/mysql/mariadb.conf.d/55-own.cnf
expect "an invalid peer is refused" runs 2 2 move --yes --peer 'a b'
expect "it asks first" runs 4 2 move
expect "db2 moves, though it lists only itself" runs 0 2 move --yes
expect_same "its certificate names the new address" "DNS:db2,IPAddress:${LS_HOST[2]}" \
    "$(on 2 openssl x509 -in /etc/mysql/lockstep-tls/cert.pem -noout -ext subjectAltName | tail -n 1 | tr -d ' ')"
expect "and so do its provider options" on 2 grep -q "listen_addr=tcp://${LS_HOST[2]}:4567" "$NODE_FILE"
expect "the cluster is healthy" turns_healthy 1
must on 2 rm /etc/mysql/mariadb.conf.d/55-own.cnf

for i in 1 2 "$third"; do must machine_kill "$i"; done
for i in 1 2 "$third"; do must host_boot "$i" && must readdress "$i" "11$i"; done
for i in 1 2 "$third"; do must in_space "$i" ip link set eth0 address "02:00:00:00:01:0$i"; done
on 1 lockstepctl move --yes --peer "${LS_HOST[2]}" >"$LS_WORK/move.out" 2>&1 </dev/null &
first=$!
expect "after an outage all move to other machines, each with one peer" runs 0 2 move --yes --peer "${LS_HOST[1]}"
expect "  the first too" wait $first
expect "  and the third" runs 0 "$third" move --yes --peer "${LS_HOST[1]}"
expect "the cluster is healthy again" turns_healthy 2
expect_same "and has its row" 1 "$(query "$third" "SELECT id FROM t.k")"
