# With the unit of Debian's MariaDB 10.11.18, a node does not start beside mariadb.socket (docs/reference/server-faults.md).
# The server and its units are the installed ones; a drop-in adds that release's step.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/setup.sh"
. "$(dirname "$0")/lib/hosts.sh"
test_begin
need systemctl
must install -D -t "$LS_WORK/installed/usr/lib/lockstep" "$LS_ROOT/scripts/service/start-mariadb"
must hosts_make 1
must runs 0 1 init production
must server_down 1

units=$LS_WORK/db1/home/units
must install -D -m 644 -t "$units" /lib/systemd/system/mariadb.{service,socket}
must install -D -m 644 -t "$units/mariadb.service.d" "$LS_ROOT"/scripts/service/{0,10}-lockstep.conf
for target in default sysinit basic; do printf '[Unit]\nDefaultDependencies=no\n' >"$units/$target.target"; done
printf '[Service]\nStandardOutput=append:/var/log/unit.log\nExecStartPost=\n' >"$units/mariadb.service.d/test.conf"
printf '[Service]\nExecStartPre=/usr/bin/galera_recovery\n' >"$units/mariadb.service.d/10.11.18.conf"

# systemd gets a process namespace and a control group of its own.
cgroup=/mnt/${LS_WORK##*/}
must on 1 sh -ec "mount -t cgroup2 none /mnt; mkdir $cgroup"
systemd_end() {
    local status=$?
    on 1 kill -KILL "$(on 1 pgrep -ox systemd)"
    wait_until 10 on 1 find "$cgroup" -depth -type d -exec rmdir {} + 2>/dev/null
    return "$status"
}
trap 'systemd_end; show_logs; test_end' EXIT
must on 1 setsid -f sh -ec "echo \$\$ >$cgroup/cgroup.procs; exec unshare --mount --cgroup --pid --fork --mount-proc sh -ec '
    umount /mnt; mount -t tmpfs tmpfs /sys/fs/cgroup; mount -t cgroup2 none /sys/fs/cgroup
    SYSTEMD_UNIT_PATH=/root/units container=lockstep exec /lib/systemd/systemd --system --log-target=null --show-status=no' >/var/log/systemd.log 2>&1"
unit() { on 1 nsenter --target "$(on 1 pgrep -ox systemd)" --mount --pid --cgroup --root --wd systemctl --quiet "$@"; }
must eventually unit start mariadb.socket

expect "the start fails" exits_with 1 unit start mariadb
expect "  because the port is taken" on 1 grep -q "Address already in use" /var/log/unit.log
must unit disable --now mariadb.socket
expect "without the socket it succeeds" unit start mariadb
expect "  and the node takes writes" eventually query 1 "CREATE DATABASE without_socket"

must unit stop mariadb
must rm "$units/mariadb.service.d/10.11.18.conf"
must unit daemon-reload
must unit start mariadb.socket
expect "a later release's unit starts beside the socket" unit start mariadb
expect "  and the node takes writes" eventually query 1 "CREATE DATABASE with_socket"
