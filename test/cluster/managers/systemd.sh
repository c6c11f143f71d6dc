# shellcheck shell=bash disable=SC2154 # a key of LS_PID
# Starts systemd as the first process of its own namespaces, with the installed units and node1's option file. Source it when
# node1 is prepared, after `trap 'systemd_end; test_end' EXIT`. `inside COMMAND...` runs there; the units' output is in $dir/said.

# Behind /etc, /usr/bin and /usr/lib lie the machine's; what is added is in memory.
dir=$LS_WORK/systemd
mkdir -p "$dir/units/service.d" "$dir/root"
must env DESTDIR="$dir/installed" cmake --install "$(dirname "$PROVIDER")" --prefix /usr >"$dir/log"
mv "$dir"/installed/usr/{bin,lib} "$dir/installed/etc" "$dir"
cp -r "$dir"/lib/systemd/system/* /lib/systemd/system/mariadb.service "$dir/units/"
mkdir -p "$dir/etc/mysql/mariadb.conf.d"
# The plugin directory of with_plugin lacks the compression providers that the machine's option files load.
find /etc/mysql/mariadb.conf.d -name 'provider_*.cnf' -printf "$dir/etc/mysql/mariadb.conf.d/%f\n" | xargs -r touch
configured() { sed "s|^wsrep-provider=.*|wsrep-provider=$1|" "$(node_dir 1)/my.cnf"; }
configured /usr/lib/lockstep/liblockstep.so >"$dir/etc/mysql/mariadb.conf.d/99-lockstep.cnf"
for target in network default sysinit basic network-online shutdown; do
    printf '[Unit]\nDescription=%s\nDefaultDependencies=no\n' $target >"$dir/units/$target.target"
done
# There is no journal: what services say goes into a file. Looking for leaks is what the units forbid.
printf '[Service]\nEnvironment=ASAN_OPTIONS=detect_leaks=0\nStandardOutput=append:%s\nStandardError=append:%s\n' "$dir/said" "$dir/said" >"$dir/units/service.d/said.conf"
if [ -n "$(sanitizer_preload)" ]; then # a test restore starts a server that loads the provider
    mkdir "$dir/units/lockstep-backup.service.d"
    printf '[Service]\nEnvironment="PATH=%s"\n' "$(server_path)" >"$dir/units/lockstep-backup.service.d/path.conf"
fi
cat >"$dir/etc/lockstep/health.conf" <<CONF
port = $(node_health_port 1)
agent-port = $(node_agent_port 1)
listen = 127.0.0.1
socket = $(node_dir 1)/sock
password-file = /etc/lockstep/health.password
CONF
must install -o mysql -m 400 /dev/stdin "$dir/etc/lockstep/health.password" <<<"a secret"
# systemd wants a root that is a mount, which that of a chroot is not: everything is mounted once more.
cat >"$dir/enter" <<SH
set -e
mount --rbind / $dir/root
mount --make-rprivate $dir/root
exec chroot $dir/root bash $dir/inner
SH
cat >"$dir/inner" <<SH
set -e
mount -t cgroup2 none /mnt
mkdir /mnt/lockstep-$$
echo \$\$ >/mnt/lockstep-$$/cgroup.procs
umount /mnt
mount -t tmpfs tmpfs /mnt
mkdir /mnt/w1 /mnt/w2 /mnt/w3
cp -a $dir/etc $dir/bin $dir/lib /mnt/
mount -t overlay etc -o lowerdir=/etc,upperdir=/mnt/etc,workdir=/mnt/w1 /etc
mount -t overlay bin -o lowerdir=/usr/bin,upperdir=/mnt/bin,workdir=/mnt/w2 /usr/bin
mount -t overlay lib -o lowerdir=/usr/lib,upperdir=/mnt/lib,workdir=/mnt/w3 /usr/lib
mount -t tmpfs tmpfs /var/lib
mount -t tmpfs tmpfs /run
exec unshare --mount --cgroup --pid --fork --mount-proc --kill-child bash $dir/first
SH
cat >"$dir/first" <<SH
mount -t tmpfs tmpfs /sys/fs/cgroup # the same may not be mounted upon itself
mount -t cgroup2 none /sys/fs/cgroup # what is seen of it is its own part
SYSTEMD_UNIT_PATH=$dir/units container=lockstep exec /lib/systemd/systemd --system --log-target=null --show-status=no
SH
propagation=$(mounts_propagation)
(setsid unshare --mount --propagation "$propagation" bash "$dir/enter" 9>&- >"$dir/log" 2>&1) &
LS_PID[systemd]=$!
disown $!

# The first process takes all others with it; what is left is its part of the tree of groups.
systemd_end() {
    [ -n "${LS_PID[systemd]:-}" ] || return 0
    server_end_session "${LS_PID[systemd]}"
    unset "LS_PID[systemd]"
    wait_until 5 unshare --mount --propagation "$propagation" sh -c "mount -t cgroup2 none /mnt &&
        find /mnt/lockstep-$$ -depth -type d -exec rmdir {} + 2>/dev/null"
}

inside() { nsenter --target "$first" --mount --pid --cgroup --root --wd "$@"; }
runs() { first=$(pgrep -P "${LS_PID[systemd]}" -x systemd) && inside systemctl is-system-running 2>/dev/null | grep -qE "running|degraded"; }
shows() { inside systemctl show --property "$2" --value "$1"; }
is() { [ "$(shows "$1" "$2")" = "$3" ]; }
if ! wait_until 20 runs; then
    tail -n 20 "$dir/log"
    must false
fi
