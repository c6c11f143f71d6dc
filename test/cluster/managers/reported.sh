# shellcheck shell=bash
# lockstep-mariadbd-safe, where the servers' user can run it. Source it after lib.sh.

# wrapper_install: as $LS_WORK/bin/lockstep-mariadbd-safe.
wrapper_install() {
    mkdir "$LS_WORK/bin" && cp "$LS_ROOT/scripts/service/lockstep-mariadbd-safe" "$(ctl_program)" "$LS_WORK/bin/" &&
        chmod -R a+rX "$LS_WORK/bin"
}

# wrapper_program: prints its path, or under a sanitizer a script that has it find safe_program's stand-in.
wrapper_program() {
    local wrapper=$LS_WORK/bin/lockstep-mariadbd-safe script=$LS_WORK/bin/sanitized-safe
    [ -n "$(sanitizer_preload)" ] || { echo "$wrapper" && return; }
    printf '#!/bin/sh\nPATH=%q exec %q "$@"\n' "$(server_path)" "$wrapper" >"$script" &&
        chmod 755 "$script" && echo "$script"
}

# position_in FILE: the seqno of every line that a manager could take for the position.
position_in() { sed -n 's/.*WSREP: Recovered position.*://p' "$1"; }

# reported NODE [PROGRAM]: the seqno that the program logs, when it is called as Pacemaker's agent calls it.
reported() {
    local log=$LS_WORK/tmp/reported.$1.log
    rm -f "$log"
    (cd / && PATH=$(server_path) as_server "${2:-$LS_WORK/bin/lockstep-mariadbd-safe}" --defaults-file="$(node_dir "$1")/my.cnf" \
        --datadir="$(node_dir "$1")/data" --wsrep-recover --log-error="$log") >/dev/null 2>&1
    position_in "$log"
}

# stored NODE: the storage engine's seqno, as the last `reported` logged it.
stored() { sed -n 's/.*the storage engine is at .*://p' "$LS_WORK/tmp/reported.$1.log"; }
