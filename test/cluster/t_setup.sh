# lockstepctl init, invite and join without systemd: the scenario of setup.sh, on hosts that are this machine's root with
# their own /etc, data directory, processes and network. test/manual runs it under systemd.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/ctl.sh"
. "$(dirname "$0")/setup.sh"
test_begin
need unshare nsenter nft ss gcc curl
[ -z "$(sanitizer_preload)" ] || test_skip "the commands start the server without a sanitizer's runtime"
must spaces_make 4

# What the package installs for these commands.
built=$(dirname "$PROVIDER") files=$LS_WORK/installed
must install -D -t "$files/usr/bin" "$built/lockstepctl" "$LS_ROOT/scripts/service/garb-systemd"
must install -D "$built/lockstep-arbitrator" "$files/usr/bin/garbd"
must install -D "$PROVIDER" "$files/usr/lib/lockstep/liblockstep.so"
must install -D -t "$files/usr/lib/mysql/plugin" "$built/lockstep_status.so"
must install -D -m 644 "$LS_ROOT/scripts/service/garb.default" "$files/etc/default/garb"
must install -D -m 644 -t "$files/etc/lockstep" "$LS_ROOT/scripts/service/health.conf"
mkdir -p "$files/etc/mysql/mariadb.conf.d"
printf '[mysqld]\ninnodb_log_file_size=8M\ninnodb_buffer_pool_size=32M\n[sst]\nsst-syslog=-1\n' >"$files/etc/mysql/mariadb.conf.d/40-small.cnf"

# The root of a chroot is no mount, so everything is mounted once more. The first process only reaps.
cat >"$LS_WORK/boot" <<'SH'
set -e
dir=$1 files=$2 root=$1/root
mount --rbind / "$root"
mount --make-rprivate "$root"
mount -t overlay etc -o "lowerdir=$files/etc:/etc,upperdir=$dir/etc,workdir=$dir/work" "$root/etc"
for folder in usr/bin usr/lib; do mount -t overlay usr -o "lowerdir=$files/$folder:/$folder" "$root/$folder"; done
for folder in var/lib var/log; do mount --bind "$dir/$folder" "$root/$folder"; done
mount --bind "$dir/home" "$root/root"
for folder in run tmp; do mount -t tmpfs tmpfs "$root/$folder"; done
install -d -o mysql "$root/run/mysqld"
hostname "${dir##*/}"
mount -t proc proc "$root/proc"
exec chroot "$root" bash -c 'touch /run/up; while sleep 1000; do :; done'
SH

on() {
    local first
    first=$(pgrep -P "${LS_PID[db$1]}") || return 1
    nsenter --target "$first" --mount --pid --net --uts --root --wd env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root "${@:2}" 9>&-
}

host_boot() {
    setsid nsenter "--net=/run/netns/${LS_SPACE[$1]}" unshare --mount --propagation "$(mounts_propagation)" --uts --pid --fork \
        --kill-child bash "$LS_WORK/boot" "$LS_WORK/db$1" "$files" 9>&- 2>>"$LS_WORK/db$1/var/log/boot.log" &
    LS_PID[db$1]=$!
    disown $!
    wait_until 30 on "$1" test -e /run/up 2>/dev/null
}

# The first process takes all others with it, and unshare exits when they are gone.
machine_kill() { kill -KILL "$(pgrep -P "${LS_PID[db$1]}")" && wait_until 30 eval "! pid_alive ${LS_PID[db$1]}"; }

server_up() {
    on "$1" setsid -f sh -c 'exec mariadbd --user=mysql >>/var/log/lockstep-mariadb.log 2>&1' &&
        wait_until 120 query "$1" "SELECT 1 FROM mysql.db LIMIT 0" 2>/dev/null
}
server_down() { on "$1" mariadb-admin shutdown && wait_until 120 eval "! on $1 pgrep -x mariadbd >/dev/null"; }

show_logs() {
    local status=$? i
    for i in 1 2 3 4; do
        [ "$LS_FAULTS" = 0 ] || grep -hv "InnoDB:\|notify_cmd" "$LS_WORK/db$i"/var/log/*.log | tail -n 20 | cut -c 1-240 | sed "s/^/  db$i| /"
    done
    return $status
}
trap 'show_logs; test_end' EXIT

for i in 1 2 3 4; do
    must mkdir -p "$LS_WORK/db$i"/{root,etc,work,home,var/lib,var/log}
    must host_boot $i
    if [ $i = 1 ]; then
        must on 1 mariadb-install-db --user=mysql --datadir=/var/lib/mysql --skip-test-db >"$LS_WORK/install.log" 2>&1
    else
        must cp -a "$LS_WORK/db1/var/lib/mysql" "$LS_WORK/db$i/var/lib"
    fi
done
for i in 1 2 3 4; do must server_up $i; done
setup_scenario
setup_otherwise
