# shellcheck shell=bash
# The package's check before an upgrade. Source it after lib.sh.

# check_beside PID...: runs that check as dpkg does, on a machine that has only these processes.
check_beside() {
    mkdir -p "$LS_WORK/proc"
    # shellcheck disable=SC2016 # for the inner shell
    unshare --mount sh -ec 'script=$1 proc=$2; shift 2; mount -t tmpfs none "$proc"
        for pid; do mkdir "$proc/$pid"; mount --bind "/proc/$pid" "$proc/$pid"; done
        mount --rbind "$proc" /proc; exec "$script" upgrade' - "$LS_ROOT/debian/lockstep.preinst" "$LS_WORK/proc" "$@"
}
