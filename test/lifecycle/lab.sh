#!/bin/bash
# Makes the network and the files for that many hosts of test/cluster/lib/hosts.sh. Then runs each line of its input, and answers
# with the exit status and $REPLY. Everything is removed when the input ends.
set -u
. "$(dirname "$0")/../../scripts/lib/cluster.sh"
. "$LS_ROOT/test/cluster/lib/hosts.sh"

lab_make() {
    need unshare nsenter nft gcc curl haproxy mkfs.ext4 losetup fsfreeze mariabackup
    LS_WORK=$(mktemp -d /var/tmp/lockstep.XXXXXX) && chmod 755 "$LS_WORK" && mkdir "$LS_WORK/srv" && profile_begin &&
        spaces_make "$1" && write_boot_script && install_package "$(dirname "$PROVIDER")" "$LS_WORK/installed" &&
        install "$LS_ROOT/test/lifecycle/systemctl" "$LS_WORK/installed/usr/bin" &&
        cp -a "$LS_WORK/profile" "$LS_ROOT/test/cluster/programs/strict_store.py" "$LS_WORK/srv" &&
        gcc -shared -fPIC -o "$LS_WORK/srv/machine_clock.so" "$LS_ROOT/test/lifecycle/machine_clock.c" &&
        gcc -shared -fPIC -o "$LS_WORK/srv/slow_alter.so" "$LS_ROOT/test/lifecycle/slow_alter.c" || return 1
    # An rsync donor runs sync, which would save the unsynced files of all hosts from a power cut.
    cp /bin/sync "$LS_WORK/srv/sync" &&
        printf '#!/bin/sh\nexec /srv/sync -f /var/lib\n' | install /dev/stdin "$LS_WORK/installed/usr/bin/sync"
}

# lab_boot I: with a new network stack, because a machine that boots knows none of its old connections.
lab_boot() {
    mkdir -p "$LS_WORK/db$1"/{root,etc,work,home,var/lib,var/log} &&
        ip_in "$LS_SWITCH" link del "port$1" && ip netns del "${LS_SPACE[$1]}" && space_add "$1" &&
        ip_in "${LS_SPACE[$1]}" link set eth0 address "02:00:00:00:00:0$1" && host_boot "$1" && REPLY=$(pgrep -P "${LS_PID[db$1]}")
}

lab_off() { machine_kill "$1" && unset "LS_PID[db$1]"; }

trap work_end EXIT
lab_make "$1" >&2 </dev/null || exit 1
while read -r line; do
    REPLY=
    eval "$line" >&2 </dev/null
    echo "$? ${REPLY//$'\n'/ }"
done
