# shellcheck shell=bash
# For the tests of lockstepctl test-server.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"

# Makes the folder $unpacked, which has the installed server's files as unpacked packages would, and the command's TMPDIR.
test_server_begin() {
    test_begin
    [ -z "$(sanitizer_preload)" ] || test_skip "the command starts servers without the sanitizer's runtime"
    export XDG_STATE_HOME=$LS_WORK/state
    unpacked="$LS_WORK/unpacked server"
    must mkdir -p "$unpacked"/usr/{sbin,bin} "$LS_WORK/lab"
    must cp /usr/bin/{wsrep_sst_*,mariadb-install-db} "$unpacked/usr/bin"
    must ln -s /usr/bin/{mariadb-backup,mariabackup,mbstream,my_print_defaults,resolveip} "$unpacked/usr/bin"
    must ln -s /usr/{share,lib} "$unpacked/usr"
    must chmod -R a+rX "$unpacked" "$LS_WORK/lab"
}

# server_with CHANGE...: see other_server.py.
server_with() { "$LS_ROOT/test/cluster/programs/other_server.py" "$(command -v mariadbd)" "$unpacked/usr/sbin/mariadbd" "$@"; }
# tests CODE ARG...
tests() { exits_with "$1" env TMPDIR="$LS_WORK/lab" "$(ctl_program)" test-server "${@:2}"; }
left_nothing() { [ -z "$(ls -A "$LS_WORK/lab")" ] && ! pgrep -af "$LS_WORK/lab/"; }
# Whether the installed server is one of the builds that need no self-check.
is_known_build() { [[ $(mariadbd --version) = *+deb1[23]u* ]]; }
