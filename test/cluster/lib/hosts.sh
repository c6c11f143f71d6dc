# shellcheck shell=bash
# Hosts db1, db2 and so on without systemd, for the commands that set a machine up. Each is this machine's root with its own
# /etc, data directory, processes and network, and has the files of Lockstep's package. Source it after lib.sh and ctl.sh.
#
# hosts_make N        after test_begin: boots N hosts, each with a new data directory and no server running
# on I COMMAND...     runs it there as root
# machine_kill I      a power cut; host_boot I starts that host again
# server_up I, server_down I   start and stop MariaDB as an operator would
#
# Before hosts_make, HOST_ROOT[I] can name another Debian root for host I, and HOST_BUILD[I] a build that was made in it.
# If they exist at a boot, $LS_WORK/dbI/disk.img becomes that host's /var/lib, log.img beside it its /var/lib/wslog,
# $LS_WORK/srv the /srv of all, and the target of the link $LS_WORK/mnt their read-only /mnt.

declare -A HOST_ROOT=() HOST_BUILD=()

# install_package BUILD FOLDER: what the package installs for these commands.
install_package() {
    local built=$1 files=$2
    install -D -t "$files/usr/bin" "$built/lockstepctl" "$LS_ROOT/scripts/service/garb-systemd" &&
        install -D "$built/lockstep-arbitrator" "$files/usr/bin/garbd" &&
        { [ ! -e "$built/lockstep-health" ] || install -t "$files/usr/bin" "$built/lockstep-health"; } &&
        install -D -t "$files/usr/lib/lockstep" "$built/liblockstep.so" &&
        install -D -t "$files/usr/lib/mysql/plugin" "$built/lockstep_status.so" &&
        install -D -m 644 "$LS_ROOT/scripts/service/garb.default" "$files/etc/default/garb" &&
        install -D -m 644 -t "$files/etc/lockstep" "$LS_ROOT/scripts/service/health.conf" &&
        mkdir -p "$files/etc/mysql/mariadb.conf.d" &&
        printf '[mysqld]\ninnodb_log_file_size=8M\ninnodb_buffer_pool_size=32M\n[sst]\nsst-syslog=-1\n' \
            >"$files/etc/mysql/mariadb.conf.d/40-small.cnf"
}

# The root of a chroot is no mount, so everything is mounted once more. The first process only reaps.
write_boot_script() {
    cat >"$LS_WORK/boot" <<'SH'
set -e
dir=$1 files=$2 base=$3 root=$1/root
mount --rbind "$base/" "$root"
mount --make-rprivate "$root"
[ -z "$base" ] || mount --rbind /dev "$root/dev"
mount -t overlay etc -o "lowerdir=$files/etc:$base/etc,upperdir=$dir/etc,workdir=$dir/work" "$root/etc"
for folder in usr/bin usr/lib; do mount -t overlay usr -o "lowerdir=$files/$folder:$base/$folder" "$root/$folder"; done
for folder in var/lib var/log; do mount --bind "$dir/$folder" "$root/$folder"; done
[ ! -e "$dir/disk.img" ] || mount -o loop "$dir/disk.img" "$root/var/lib"
[ ! -e "$dir/log.img" ] || mount -o loop,X-mount.mkdir "$dir/log.img" "$root/var/lib/wslog"
[ ! -d "$dir/../srv" ] || mount --bind "$dir/../srv" "$root/srv"
[ ! -d "$dir/../mnt" ] || mount --bind -o ro "$dir/../mnt" "$root/mnt"
mount --bind "$dir/home" "$root/root"
for folder in run tmp var/tmp; do mount -t tmpfs tmpfs "$root/$folder"; done
hostname "${dir##*/}"
mount -t proc proc "$root/proc"
exec chroot "$root" bash -c 'install -d -o mysql /run/mysqld; touch /run/up; while sleep 1000; do :; done'
SH
}

on() {
    local first
    first=$(pgrep -P "${LS_PID[db$1]}") || return 1
    nsenter --target "$first" --mount --pid --net --uts --root --wd env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root "${@:2}" 9>&-
}

host_boot() {
    setsid nsenter "--net=/run/netns/${LS_SPACE[$1]}" unshare --mount --propagation "$(mounts_propagation)" --uts --pid --fork \
        --kill-child bash "$LS_WORK/boot" "$LS_WORK/db$1" "$LS_WORK/installed${HOST_BUILD[$1]:+$1}" "${HOST_ROOT[$1]:-}" \
        9>&- 2>>"$LS_WORK/db$1/var/log/boot.log" &
    LS_PID[db$1]=$!
    disown $!
    wait_until 30 on "$1" test -e /run/up 2>/dev/null
}

# The first process takes all others with it, and unshare exits when they are gone.
machine_kill() { kill -KILL "$(pgrep -P "${LS_PID[db$1]}")" && wait_until 30 eval "! pid_alive ${LS_PID[db$1]}"; }

# server_up I [OPTION...]
server_up() {
    on "$1" setsid -f sh -c 'exec mariadbd --user=mysql "$@" >>/var/log/lockstep-mariadb.log 2>&1' sh "${@:2}" &&
        wait_until 120 on "$1" mariadb -e "SELECT 1 FROM mysql.db LIMIT 0" 2>/dev/null
}
server_down() { on "$1" mariadb-admin shutdown && wait_until 120 eval "! on $1 pgrep -x mariadbd >/dev/null"; }

show_logs() {
    local status=$? dir
    for dir in "$LS_WORK"/db[0-9]; do
        [ "$LS_FAULTS" = 0 ] || grep -hv "InnoDB:\|notify_cmd" "$dir"/var/log/*.log | tail -n "${LS_LOG_LINES:-20}" | cut -c 1-240 |
            sed "s/^/  ${dir##*/}| /"
    done
    return $status
}

hosts_make() {
    local i
    need unshare nsenter nft ss gcc curl
    [ -z "$(sanitizer_preload)" ] || test_skip "the commands start the server without a sanitizer's runtime"
    spaces_make "$1" && install_package "$(dirname "$PROVIDER")" "$LS_WORK/installed" && write_boot_script || return 1
    trap 'show_logs; test_end' EXIT
    for i in $(seq "$1"); do
        [ -z "${HOST_BUILD[$i]:-}" ] || install_package "${HOST_BUILD[$i]}" "$LS_WORK/installed$i" || return 1
        mkdir -p "$LS_WORK/db$i"/{root,etc,work,home,var/lib,var/log} && host_boot "$i" || return 1
        if [ "$i" = 1 ] || [ -n "${HOST_ROOT[$i]:-}" ]; then
            on "$i" mariadb-install-db --user=mysql --datadir=/var/lib/mysql --skip-test-db >"$LS_WORK/install.log" 2>&1
        else
            cp -a "$LS_WORK/db1/var/lib/mysql" "$LS_WORK/db$i/var/lib"
        fi || return 1
    done
}
