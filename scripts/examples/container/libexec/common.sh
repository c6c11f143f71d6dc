# What the scripts of the image share. lockstepctl knows the first three paths too.
# shellcheck disable=SC2034 # for those scripts
RUN=/run/lockstep-container
SERVICES=$RUN/services
SETTINGS=/var/lib/lockstep
LIBEXEC=/usr/local/libexec/lockstep
UNITS=(mariadb lockstep-setup lockstep-scrub lockstep-archive lockstep-backup lockstep-renew)
RESTORED_MARK=.lockstep-bootstrap

note() { echo "${SPEAKER:-lockstep-entrypoint}: $*"; }
fail() {
    note "$@" >&2
    exit 1
}

# put FILE LINE: a reader gets the old line or the new one.
put() { echo "$2" >"$1.$$" && mv -f "$1.$$" "$1"; }

as_mysql() { if [ "$EUID" = 0 ]; then gosu mysql "$@"; else "$@"; fi; }

# lines_into ARRAY TEXT: one element for each line that is not empty.
lines_into() { mapfile -t "$1" < <(grep . <<<"$2"); }

# official VARIABLE NAME: gives it the value of the official image's variable, in any of its spellings. As in the official entrypoint,
# a final newline counts in the environment, but not in a file.
official() {
    local variable file
    printf -v "$1" %s ''
    for variable in "MARIADB_$2" "MYSQL_$2"; do
        file=${variable}_FILE
        [ -z "${!variable:-}" ] || { printf -v "$1" %s "${!variable}" && return; }
        [ -z "${!file:-}" ] || { printf -v "$1" %s "$(cat "${!file}")" && return; }
    done
}

# An SQL literal, for a session with sql_mode=''; and an identifier.
literal() { printf "'%s'" "$(printf %s "$1" | sed -z "s/[\\\\']/&&/g; s/\n/\\\\n/g")"; }
identifier() { echo "\`${1//\`/\`\`}\`"; }

# on_new_certificates COMMAND...: runs it whenever Kubernetes has replaced the files of the Secret, until it succeeds.
on_new_certificates() {
    local loaded now
    loaded=$(cat "$LOCKSTEP_TLS_DIR"/* | cksum)
    while sleep 20; do
        if now=$(cat "$LOCKSTEP_TLS_DIR"/* | cksum) && [ "$now" != "$loaded" ] && "$@"; then
            note "reloaded the files of $LOCKSTEP_TLS_DIR"
            loaded=$now
        fi
    done
}
