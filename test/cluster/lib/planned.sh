# shellcheck shell=bash
# For commands that stop and start a server themselves. Source it after lib.sh.

# supervise I: writes the commands with which lockstepctl starts node I. Each start is a line of $LS_WORK/starts.
supervise() {
    local dir program
    dir=$(node_dir "$1")
    server_program
    cat >"$dir/start" <<START
#!/bin/bash
echo $1 >>"$LS_WORK/starts"
[ ! -e "$dir/broken" ] || exit 1
cd "$dir/data" && unset MYSQL_PWD && export BASH_ENV=$LS_WORK/machine/env
setpriv --reuid=mysql --regid=mysql --init-groups setsid ${program[*]@Q} --defaults-file="$dir/my.cnf" "\$@" 9>&- >>"$dir/output" 2>&1 &
echo \$! >"$dir/supervised"
START
    chmod +x "$dir/start"
}

# managing I COMMAND ARG...: becomes lockstepctl, with the node's option file and that start command.
managing() {
    local dir
    dir=$(node_dir "$1")
    into_space "$1" "$(ctl_program)" --defaults-file="$dir/my.cnf" --user=app --socket="$dir/sock" "$2" \
        --start-command="$dir/start" "${@:3}" </dev/null 9>&-
}

# follow_pids: the tests' helpers learn of the servers that lockstepctl has started.
follow_pids() {
    local i
    for i in $(seq "$NODES"); do
        [ -s "$(node_dir "$i")/supervised" ] || continue
        # shellcheck disable=SC2034,SC2004 # lib.sh's, and associative
        LS_PID[$i]=$(cat "$(node_dir "$i")/supervised")
        rm "$(node_dir "$i")/supervised"
    done
}

# manage I COMMAND ARG...
manage() {
    local code=0
    (managing "$@") || code=$?
    follow_pids
    return "$code"
}

starts() { [ ! -e "$LS_WORK/starts" ] || tr -d '\n' <"$LS_WORK/starts"; echo .; }
