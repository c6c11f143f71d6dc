# What the tests in fresh Debian roots share: copies of a minimal root, and machines that run in them.
# Each has the network namespace of node I (scripts/lib/space.sh), and its own mounts, processes and host name.
#
# roots_begin              test_begin, with the minimal root at $BASE
# root_copy FROM NAME      a root in $LS_WORK/NAME
# in_root NAME COMMAND...  runs it there with this machine's network, so that apt works
# machine_boot I NAME      starts systemd in that root
# on I COMMAND...          runs it in machine I; machine_kill I is a power cut
# shellcheck source=test/cluster/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/../cluster/lib.sh"

RELEASE=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
BASE=/var/tmp/lockstep-root-$RELEASE
CLEAN_ENV=(env -i PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C.UTF-8 HOME=/root
    DEBIAN_FRONTEND=noninteractive)

roots_begin() {
    [ "$(id -u)" = 0 ] || die "this test needs root"
    "$LS_ROOT/scripts/make-root" "$RELEASE" "$BASE" || exit 1
    LS_WORK=$(mktemp -d /var/tmp/lockstep.XXXXXX) || exit 1
    trap 'exit 143' TERM INT
    trap roots_end EXIT
}

roots_end() {
    local status=$? i
    for i in "${!LS_SPACE[@]}"; do
        machine_kill "$i"
        if [ "$LS_FAULTS" -gt 0 ]; then
            tail -n 25 "$LS_WORK/console$i" 2>/dev/null | sed "s/^/  $i| /"
        fi
    done
    (exit "$status")
    test_end
}

skip() {
    say "skipped: $1"
    exit 0
}

root_copy() { cp -a --reflink=auto "$1" "$LS_WORK/$2"; }
in_root() { "$LS_ROOT/scripts/in-root" "$LS_WORK/$1" "${CLEAN_ENV[@]}" "${@:2}"; }

# quietly COMMAND...: shows its output only if it fails. The output stays in $LS_WORK/output.
quietly() {
    "$@" >"$LS_WORK/output" 2>&1 </dev/null && return 0
    tail -n 30 "$LS_WORK/output" | sed 's/^/    /'
    return 1
}
fails() { ! "$@" >"$LS_WORK/output" 2>&1 </dev/null; }
output_has() { grep -qE -- "$1" "$LS_WORK/output"; }

apt_install() { quietly in_root "$1" apt-get install -y --no-install-recommends "${@:2}"; }

# container_start I NAME COMMAND...: the host name is $HOST, and $VOLUME, if set, becomes /var/lib/mysql.
container_start() {
    local i=$1 root=$LS_WORK/$2
    shift 2
    # shellcheck disable=SC2094 # enter mounts the console in the root; nothing reads it
    setsid nsenter "--net=/run/netns/${LS_SPACE[$i]}" unshare --mount --propagation "$(mounts_propagation)" \
        "$LS_ROOT/test/packaging/enter" "$root" "${HOST:-$(basename "$root")}" "${VOLUME:-}" "$LS_WORK/console$i" \
        "${LS_WORK##*/}-$i" "${CLEAN_ENV[@]}" "$@" >>"$LS_WORK/console$i" 2>&1 </dev/null &
    LS_PID[root$i]=$!
    disown $!
}

container_runs() { pid_alive "${LS_PID[root$1]}"; }
first_process() { pgrep -P "${LS_PID[root$1]}"; }

on() {
    local first
    first=$(first_process "$1") || return 1
    nsenter --target "$first" --mount --pid --net --uts --cgroup --root --wd "${CLEAN_ENV[@]}" "${@:2}"
}

machine_kill() {
    local first
    [ -n "${LS_PID[root$1]:-}" ] || return 0
    # The first process takes all others with it, and unshare exits when they are gone.
    if first=$(first_process "$1"); then kill -KILL "$first"; fi
    wait_until 30 eval "! container_runs $1"
    server_end_session "${LS_PID[root$1]}"
    unset "LS_PID[root$1]"
    wait_until 10 unshare --mount --propagation "$(mounts_propagation)" sh -c "mount -t cgroup2 none /mnt &&
        { [ ! -d /mnt/${LS_WORK##*/}-$1 ] || find /mnt/${LS_WORK##*/}-$1 -depth -type d -exec rmdir {} +; }"
}

machine_is_up() { [[ $(on "$1" systemctl is-system-running 2>/dev/null) =~ running|degraded ]]; }

machine_boot() {
    local root=$LS_WORK/$2
    # systemd's own units would set up a kernel and devices that are not theirs. Without a journal, services log to a file.
    rm -rf "$root"/usr/lib/systemd/system/*.wants "$root"/etc/systemd/system/{getty,sysinit,timers}.target.wants
    mkdir -p "$root/etc/systemd/system/service.d"
    printf '[Service]\nStandardOutput=append:/console\nStandardError=append:/console\n' \
        >"$root/etc/systemd/system/service.d/console.conf"
    container_start "$1" "$2" container=lockstep /lib/systemd/systemd --system --log-target=null --show-status=no
    wait_until 120 machine_is_up "$1"
}

ask() { on "$1" mariadb --batch --skip-column-names --connect-timeout=5 "${LOGIN[@]}" -e "$2"; }
LOGIN=()
answers() { [ "$(ask "$1" "$2" 2>/dev/null)" = "$3" ]; }
status_is() { answers "$1" "SELECT VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME='$2'" "$3"; }
is_member_of() { status_is "$1" wsrep_cluster_size "$2" && status_is "$1" wsrep_local_state_comment Synced; }
has_items() { answers "$1" "SET wsrep_sync_wait=1; SELECT GROUP_CONCAT(id ORDER BY id) FROM shop.item" "$2"; }
route_is() { [ "$(in_space "$1" curl -s -m 5 -o /dev/null -w '%{http_code}' "http://${LS_HOST[$1]}:9200$2")" = "$3" ]; }
