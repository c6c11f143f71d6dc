# Fresh Debian hosts under systemd: db1 at 10.0.0.1, db2 at 10.0.0.2 and so on, in a network of their own.
#
# Each is an overlay on a cached root that has MariaDB, systemd and ssh installed. Lockstep's package is not installed:
# it is in /root, and apt has downloaded what it depends on, and HAProxy.
#
# hosts_begin RELEASE PACKAGE   test_begin for such hosts; the caller has a mount namespace of its own
# hosts_up I...                 boots them; machine_kill I is a power cut, and host_boot I starts that host again
LS_NET=10.0.0
# shellcheck source=test/packaging/roots.sh
. "$(dirname "${BASH_SOURCE[0]}")/../packaging/roots.sh"

HOSTS=6
SYSTEM_PACKAGES=(systemd dbus openssh-server openssh-client iproute2 curl acl)
SERVER_PACKAGES=(mariadb-server mariadb-backup) # with what they recommend, as `apt install` has it

# A host has the security updates too, and they bring MariaDB's newest release.
add_security_updates() {
    local mirror
    # shellcheck disable=SC2016 # apt's own format
    mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian-Security' | sed -n 1p)
    [ -z "$mirror" ] || echo "deb $mirror $RELEASE-security main" >>"$LS_WORK/cache/etc/apt/sources.list"
}

# Prints the path of the cached root. A change of this function or of the lists makes a new one.
cached_root() {
    local root
    root=/var/tmp/lockstep-hosts-$RELEASE-$({ declare -f cached_root && echo "${SYSTEM_PACKAGES[@]}" "${SERVER_PACKAGES[@]}"; } | cksum | cut -d ' ' -f 1)
    (
        flock 7
        [ ! -d "$root" ] || exit 0
        "$LS_ROOT/scripts/make-root" "$RELEASE" "$BASE" &&
            say "root: installing MariaDB and systemd in $root" &&
            root_copy "$BASE" cache && add_security_updates &&
            quietly in_root cache apt-get update &&
            apt_install cache "${SYSTEM_PACKAGES[@]}" &&
            quietly in_root cache apt-get install -y "${SERVER_PACKAGES[@]}" &&
            quietly in_root cache ssh-keygen -t ed25519 -N '' -f /root/.ssh/id_ed25519 &&
            in_root cache apt-get clean && mv "$LS_WORK/cache" "$root"
    ) 7>"/var/tmp/lockstep-hosts-$RELEASE.lock" >&2 && echo "$root"
}

# overlay NAME LOWER: a root in $LS_WORK/NAME, whose changes go to $LS_WORK/NAME.upper. Its syncs do nothing, so that
# `doctor` does not measure the one disk that all hosts share.
overlay() {
    local root=$LS_WORK/$1
    mkdir -p "$root" "$root.upper" "$root.work" &&
        mount -t overlay overlay -o "lowerdir=$2,upperdir=$root.upper,workdir=$root.work,redirect_dir=on,volatile" "$root"
}

# What all hosts share: the package, names and keys of each other, and of systemd's own units only the journal and D-Bus.
make_common_layer() {
    local root=$LS_WORK/common i units
    overlay common "$CACHED" && cp "$1" "$root/root/" &&
        quietly in_root common apt-get install -y --download-only "/root/${1##*/}" haproxy || return 1
    echo 'APT::Get::Assume-Yes "true"; Dpkg::Use-Pty "false";' >"$root/etc/apt/apt.conf.d/90yes"
    rm "$root/usr/sbin/policy-rc.d" "$root/etc/apt/apt.conf.d/90host"
    : >"$root/etc/resolv.conf"
    echo '127.0.0.1 localhost' >"$root/etc/hosts"
    for i in $(seq $HOSTS); do echo "$LS_NET.$i db$i"; done >>"$root/etc/hosts"
    cp "$root/root/.ssh/id_ed25519.pub" "$root/root/.ssh/authorized_keys"
    echo "* $(cat "$root/etc/ssh/ssh_host_ed25519_key.pub")" >"$root/etc/ssh/ssh_known_hosts"
    echo 'UsePAM no' >"$root/etc/ssh/sshd_config.d/test.conf"
    units=$root/usr/lib/systemd/system
    [ -d "$units/sockets.target.wants" ] || units=$root/lib/systemd/system
    rm -rf "$units"/*.wants "$root"/etc/systemd/system/{getty,sysinit,timers}.target.wants
    mkdir "$units/sockets.target.wants"
    ln -s ../systemd-journald.socket ../systemd-journald-dev-log.socket ../dbus.socket "$units/sockets.target.wants"
    umount "$root"
}

hosts_begin() {
    RELEASE=$1 BASE=/var/tmp/lockstep-root-$1
    [ "$(id -u)" = 0 ] || die "this test needs root"
    LS_WORK=$(mktemp -d /var/tmp/lockstep.XXXXXX) || exit 1
    trap test_stopped TERM INT
    trap hosts_end EXIT
    CACHED=$(cached_root) || exit 1
    must make_common_layer "$2"
    must spaces_make $HOSTS
}

host_boot() {
    container_start "$1" "db$1" container=lockstep /lib/systemd/systemd --system --show-status=no
    wait_until 60 on "$1" test -S /run/systemd/private 2>/dev/null
}

hosts_up() {
    local i
    for i in "$@"; do
        overlay "db$i" "$LS_WORK/common.upper:$CACHED" || return 1
        echo "db$i" >"$LS_WORK/db$i/etc/hostname"
        tr -d - </proc/sys/kernel/random/uuid >"$LS_WORK/db$i/etc/machine-id"
        ip_in "${LS_SPACE[$i]}" route add default via "$LS_NET.254" # a gateway that is not there
        host_boot "$i" || return 1
    done
    for i in "$@"; do
        on "$i" timeout 300 systemctl is-system-running --wait >/dev/null
        on "$i" systemctl is-active --quiet mariadb || return 1
    done
}

hosts_end() {
    local status=$? i
    for i in "${!LS_SPACE[@]}"; do
        if [ "$LS_FAULTS" -gt 0 ] && [ -n "${LS_PID[root$i]:-}" ]; then
            mkdir -p "$JOURNALS" && on "$i" journalctl --no-pager >"$JOURNALS/db$i.log"
            say "  db$i: its journal is in $JOURNALS/db$i.log; to enter it: nsenter -a -r -w -t $(first_process "$i")"
        fi
    done
    [ "$LS_FAULTS" = 0 ] || sleep "${LS_HOLD:-0}"
    for i in "${!LS_SPACE[@]}"; do machine_kill "$i"; done
    for i in "$LS_WORK"/*.upper; do ! mountpoint -q "${i%.upper}" || umount --lazy "${i%.upper}"; done
    (exit "$status")
    test_end
}
