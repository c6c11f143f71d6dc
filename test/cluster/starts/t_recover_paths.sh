# shellcheck shell=bash
# Position recovery after a crash works with relative paths on the command line. Where the server may not execute
# itself, it says so, and the systemd unit runs galera_recovery instead.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
need unshare
NODES=1
must cluster_start 1
must keys_table 1 t.k
dir=$(node_dir 1)
uuid=$(status 1 wsrep_cluster_state_uuid)
crash() {
    must sql 1 "INSERT INTO t.k VALUES (UUID())"
    node_kill 1
    log_forget 1
}
# launch_in_dir COMMAND...: from the node's directory, not from its data directory.
launch_in_dir() {
    (cd "$dir" && "$@" --wsrep-new-cluster 9>&- >>"$dir/output" 2>&1) &
    LS_PID[1]=$!
    disown $!
}
# recovers DESCRIPTION ARG...: the arguments are those of env.
recovers() {
    local what=$1
    shift
    crash
    launch_in_dir as_server setsid env "$@"
    must node_wait 1
    expect "$what: the position is recovered" log_says 1 "The storage engine is at $uuid"
}
program=()
server_program
ln -s /usr "$dir/base"
printf '[mysqld]\n' >"$dir/extra.cnf"
printf '!include my.cnf\n' >"$dir/including.cnf"
recovers "relative paths" -u PWD "${program[@]}" --defaults-file=my.cnf --defaults-extra-file=./extra.cnf \
    --basedir=base --datadir=./data
recovers "a relative !include" "${program[@]}" --defaults-file=including.cnf

# AppArmor cannot be enforced everywhere. A program that only root may execute meets the same EACCES, once the server has
# changed to its user.
crash
must install -m 744 "$(readlink -f "$(server_loader)")" "$LS_WORK/loader"
launch_in_dir exec setsid env ASAN_OPTIONS=detect_leaks=0 "$LS_WORK/loader" --preload "$(sanitizer_preload | paste -sd :)" \
    "$(command -v mariadbd)" --defaults-file=my.cnf --user=mysql
expect "a refused exec: the bootstrap stops, because commits could be lost" ends_within 30 1
expect "a refused exec: the log says what to do" log_says 1 "not permitted to execute its own program.*AppArmor"
node_kill 1

# unit_recovers ENABLED PROFILE [LOCAL]: whether start-mariadb runs galera_recovery, with these AppArmor files.
printf '#!/bin/sh\ntouch %s\n' "$LS_WORK/recovered" >"$LS_WORK/galera_recovery"
chmod 755 "$LS_WORK/galera_recovery"
unit_recovers() {
    rm -f "$LS_WORK/recovered"
    # shellcheck disable=SC2016 # for the shell below
    MYSQLD_OPTS="--version --wsrep-provider=/usr/lib/lockstep/liblockstep.so" unshare --mount sh -ec '
        mount --bind "$0" /usr/bin/galera_recovery
        mount -t tmpfs none /sys/module
        mount -t tmpfs none /etc/apparmor.d
        mkdir -p /sys/module/apparmor/parameters /etc/apparmor.d/local
        echo "$2" >/sys/module/apparmor/parameters/enabled
        echo "$3" >/etc/apparmor.d/mariadbd
        echo "$4" >/etc/apparmor.d/local/mariadbd
        exec sh "$1"' "$LS_WORK/galera_recovery" "$LS_ROOT/scripts/service/start-mariadb" "$1" "$2" "${3:-}" >/dev/null ||
        { echo failed && return; }
    if [ -e "$LS_WORK/recovered" ]; then echo yes; else echo no; fi
}
profile=$'profile mariadbd /usr/sbin/mariadbd flags=(attach_disconnected) {\n  /usr/sbin/mariadbd mr,\n}'
expect_same "the unit recovers under an enforced profile" yes "$(unit_recovers Y "$profile")"
expect_same "not with AppArmor off" no "$(unit_recovers N "$profile")"
expect_same "not with an empty profile" no "$(unit_recovers Y "# /usr/sbin/mariadbd {")"
expect_same "not in complain mode" no "$(unit_recovers Y "${profile/attach/complain,attach}")"
expect_same "not if the exec is allowed" no "$(unit_recovers Y "$profile" "/usr/sbin/mariadbd ix,")"
expect_same "nor with the installed rules" no "$(unit_recovers Y "$profile" 'include if exists "/usr/share/lockstep/apparmor-mariadbd"')"

# starts_unrecovered GRASTATE: whether start-mariadb starts the server although galera_recovery fails.
starts_unrecovered() {
    printf '%b' "$1" >"$LS_WORK/grastate.dat"
    # shellcheck disable=SC2016 # for the shell below
    MYSQLD_OPTS="--version --wsrep-provider=/usr/lib/lockstep/liblockstep.so --datadir=$LS_WORK" unshare --mount sh -ec '
        mount --bind /bin/false /usr/bin/galera_recovery
        exec sh "$0" --unless-masked' "$LS_ROOT/scripts/service/start-mariadb" >/dev/null && echo yes || echo no
}
zero='uuid:    00000000-0000-0000-0000-000000000000\nseqno:   -1\n'
expect_same "a failed recovery does not stop a node in an SST" yes "$(starts_unrecovered "${zero}safe_to_bootstrap: 0\n")"
expect_same "it stops one with a position" no "$(starts_unrecovered "${zero/00000000/6f1c1a52}")"
expect_same "one in DDL" no "$(starts_unrecovered "${zero}ddl: 6f1c1a52-0000-4000-8000-000000000001:7\n")"
expect_same "and one that is to bootstrap" no "$(starts_unrecovered "${zero}safe_to_bootstrap: 1\n")"
