# The shell's side of cluster.py. A script sources this, defines `start` and a function do_NAME for each command, and
# calls `serve`. A function can set ANSWER to KEY=VALUE words, or, if it fails, to the reason.
#
# The start and each command get one line on stdout: ok or failed, the nodes' pids with commas between, and ANSWER.
# The end of stdin ends the servers.
# shellcheck source=scripts/lib/cluster.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../scripts/lib/cluster.sh"

# log_ends NODE...: shows the ends of their error logs.
log_ends() {
    local i
    for i; do
        [ -s "$(node_log "$i")" ] || continue
        warn "the end of the error log of node$i:"
        tail -n 25 "$(node_log "$i")" | sed "s/^/  node$i| /" >&2
    done
}

# on_failure: runs after a command has failed. A script can replace it.
on_failure() { :; }

# serve_answer OUTCOME TEXT
serve_answer() {
    local i pids=
    for ((i = 1; i <= NODES; i++)); do pids+=,${LS_PID[$i]:-}; done
    echo "$1 ${pids#,} ${2//$'\n'/ }"
}

# serve ARGUMENT...: passes them to `start`, and then answers commands.
serve() {
    local words
    if ! start "$@" </dev/null >&2; then
        serve_answer failed "the servers did not start"
        exit 1
    fi
    serve_answer ok "provider=$(status 1 wsrep_provider_name)-$(status 1 wsrep_provider_version | tr -d ' ') \
server=$(sql 1 'SELECT VERSION()') work=$LS_WORK password=${MYSQL_PWD:-}"
    while read -ra words; do
        ANSWER=
        if "do_${words[0]}" "${words[@]:1}" </dev/null >&2; then
            serve_answer ok "$ANSWER"
        else
            on_failure </dev/null >&2
            serve_answer failed "${ANSWER:-${words[*]} did not work}"
        fi
    done
}
