# shellcheck shell=bash
# What the tests of joins, removals and new addresses do to the hosts of hosts.sh.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
. "$(dirname "${BASH_SOURCE[0]}")/ctl.sh"
. "$(dirname "${BASH_SOURCE[0]}")/hosts.sh"

NODE_FILE=/etc/mysql/mariadb.conf.d/62-lockstep-node.cnf

runs() { exits_with "$1" on "$2" lockstepctl "${@:3}" </dev/null; }
query() { on "$1" mariadb -Ne "$2"; }
invitation() { on "$1" lockstepctl invite | sed -n "s/^lockstepctl join \(- <<<\)\?//p" | tr -d "'"; }
server_log() { echo "$LS_WORK/db$1/var/log/lockstep-mariadb.log"; }
server_launch() { on "$1" setsid -f sh -c 'exec mariadbd --user=mysql >>/var/log/lockstep-mariadb.log 2>&1'; }
has_no_server() { ! on "$1" pgrep -x mariadbd >/dev/null; }
is_healthy() { on "$1" lockstepctl status >"$LS_WORK/status.out" 2>&1 </dev/null; }
turns_healthy() { wait_until 180 is_healthy "$1" || { cat "$LS_WORK/status.out" && false; }; }

# readdress I NUMBER: its IP address ends with that from now on.
readdress() {
    in_space "$1" ip address flush dev eth0 scope global && in_space "$1" ip address add "$LS_NET.$2/24" dev eth0 &&
        LS_HOST[$1]=$LS_NET.$2
}

# edit_list I ADDRESSES: its wsrep_cluster_address.
edit_list() { on "$1" sed -i "s#^\(wsrep_cluster_address *=\).*#\1 gcomm://$2#" $NODE_FILE; }
