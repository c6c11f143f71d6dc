# shellcheck shell=bash
# In a cluster from init, an SST takes no data from another user of the joiner's or the donor's machine. Nor can that user
# take the place of the joiner's script.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/setup.sh"
. "$(dirname "$0")/lib/hosts.sh"
test_begin
need setpriv python3 socat
must hosts_make 2
NOBODY=(setpriv --reuid=65534 --regid=65534 --clear-groups)
logged() { grep -qs "$2" "$LS_WORK/db$1"/var/log/*.log; }

must runs 0 1 init production
must query 1 "CREATE DATABASE shop; CREATE TABLE shop.item (id INT PRIMARY KEY); INSERT INTO shop.item VALUES (1), (2)"
users=()
for i in 1 2; do
    on $i "${NOBODY[@]}" python3 - /tmp/stop <"$LS_ROOT/test/cluster/security/local_user.py" >"$LS_WORK/user$i" 2>&1 &
    users+=($!)
    must wait_until 30 grep -q ready "$LS_WORK/user$i"
done
expect "a node joins while a user writes to the scripts' ports" runs 0 2 join "$(invitation 1)"
for i in 1 2; do must on $i touch /tmp/stop; done
wait "${users[@]}"
expect "  and has the donor's rows" has_rows 2 1,2
for i in 1 2; do
    expect_same "the user of db$i has tried, and never got the scripts' port" "ready refused wrote" "$(cut -d ' ' -f 1 "$LS_WORK/user$i" | sort -u | xargs)"
done
expect "the donor says so" logged 1 "Refusing a connection from .* it is not from the SST script"

say "  a user has the port before the SST begins"
must server_down 2
must on 2 rm /var/lib/mysql/grastate.dat
must query 1 "INSERT INTO shop.item VALUES (3)"
on 2 "${NOBODY[@]}" sh -c 'echo $$ >/tmp/pid; exec socat -u TCP-LISTEN:4444,bind=127.0.0.1,reuseaddr,reuseport CREATE:/tmp/received' &
must wait_until 30 listening 2 4444
server_up 2 &
start=$!
expect "the joiner waits, and names the port" wait_until 60 logged 2 "waits before it requests an SST: cannot reserve port 4444"
expect "  the user has got nothing" on 2 test ! -s /tmp/received
# shellcheck disable=SC2016 # for the host's shell
must on 2 sh -c 'kill "$(cat /tmp/pid)"'
expect "  it joins once that program is stopped" wait "$start"
expect "  with all rows" eventually has_rows 2 1,2,3

say "  with wsrep_gtid_mode, the script also runs before an IST"
must server_down 2
must query 1 "INSERT INTO shop.item VALUES (4)"
expect "the node returns" server_up 2 --wsrep-gtid-mode=ON --log-bin=bin --log-slave-updates
expect "  by way of the script" logged 2 "asking a donor for the cluster's GTID domain"
expect "  with all rows" eventually has_rows 2 1,2,3,4

say "  Galera's script can have the port right after a switch"
for i in 2 1; do
    must server_down $i
    expect "no closed connection blocks it on db$i" on $i python3 -c 'import socket; socket.create_server(("", 4444))'
done
