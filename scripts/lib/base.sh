# Ground for every script: where the checkout is, how to speak, how to wait.
# Sourced, never run. Callers use `set -u`; functions report failure by their status.

LS_ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin # plain su leaves them out

# Where scripts/install-toolchain puts the compiler and CMake, if the system's are too old. Node.js lies beside them.
DEFAULT_TOOLCHAIN=/opt/lockstep-toolchain
: "${LS_TOOLCHAIN:=$DEFAULT_TOOLCHAIN}"
[[ $PATH = "$LS_TOOLCHAIN/bin:$LS_TOOLCHAIN-node/bin:"* ]] || PATH=$LS_TOOLCHAIN/bin:$LS_TOOLCHAIN-node/bin:$PATH

say() { printf '%s\n' "$*"; }
warn() { printf '%s\n' "$*" >&2; }

die() {
    warn "error: $*"
    exit 1
}

# now_ms: milliseconds of a clock that only differences are taken of.
now_ms() { date +%s%3N; }

# wait_until SECONDS COMMAND...: true as soon as the command is, false when the time is over.
wait_until() {
    local deadline=$((SECONDS + $1))
    shift
    until "$@"; do
        [ "$SECONDS" -lt "$deadline" ] || return 1
        sleep 0.1
    done
}

# need TOOL...: every tool or one message that names all that are missing.
need() {
    local tool missing=
    for tool in "$@"; do
        command -v "$tool" >/dev/null 2>&1 || missing="$missing $tool"
    done
    [ -z "$missing" ] || die "missing:$missing (scripts/install-deps installs them)"
}

# clang_tool NAME: the one of release 22, because each release formats and judges differently.
clang_tool() { command -v "$1-22" || die "$1-22 is missing (scripts/install-deps installs it)"; }

# use_system_python DIRECTORY: python3 is Debian's from now on, by a link there. That one has the packages that the tests
# install, and a version manager's wrapper in front of it takes five times as long to start.
use_system_python() {
    mkdir -p "$1" && ln -s /usr/bin/python3 "$1/" 2>/dev/null
    [ ! -x "$1/python3" ] || PATH=$1:$PATH
}

# tracked PATTERN...: files of the checkout, whoever owns it.
tracked() { git -c safe.directory="$LS_ROOT" -C "$LS_ROOT" ls-files "$@"; }

# pid_alive PID: the process exists and is no zombie. A killed one is shown as a zombie, its first
# thread, while others of its threads still run and hold files and ports.
pid_alive() {
    local stat threads
    [ -n "$1" ] && { read -r stat <"/proc/$1/stat"; } 2>/dev/null || return 1
    [[ ${stat##*) } = Z* ]] || return 0
    threads=("/proc/$1/task/"*)
    [ "${#threads[@]}" -gt 1 ]
}

# PATCHES=no makes that the default of server.patches in every server that a script starts.
[ -z "${PATCHES:-}" ] || export LOCKSTEP_SERVER_PATCHES=$PATCHES
