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

# official NAME: a variable of the official image, in any of its spellings.
official() {
    local variable file
    for variable in "MARIADB_$1" "MYSQL_$1"; do
        file=${variable}_FILE
        [ -z "${!variable:-}" ] || { printf %s "${!variable}" && return; }
        [ -z "${!file:-}" ] || { cat "${!file}" && return; }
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

# An SST does not copy this file. Where it is missing, MARIADB_AUTO_UPGRADE makes the official entrypoint give the account
# `healthcheck` a new password with replication off, so that the nodes' accounts would differ.
keep_health_check_account() {
    [ ! -e "$1/mysql/wsrep_cluster.frm" ] || [ -e "$1/.my-healthcheck.cnf" ] ||
        echo "# The password of the account healthcheck is only on the node that created it." >"$1/.my-healthcheck.cnf"
}
