# shellcheck shell=bash
# Switches a cluster between Galera and Lockstep by the steps that lockstepctl prints. Source it after lib.sh and ctl.sh.

GALERA=/usr/lib/galera/libgalera_smm.so
[ -r "$GALERA" ] || die "no $GALERA (scripts/install-deps installs it)"
without_read_wait

library_of() { if [ "$1" = galera ]; then echo "$GALERA"; else echo "$LS_WORK/provider.so"; fi; }
use_galera() { sed -i "s#^wsrep-provider=.*#wsrep-provider=$GALERA#; s#log.key_file=[^;]*;##" "$(node_dir "$1")/my.cnf"; }

# migrate CODE STEP ARG...: a step that uses the state file, through node 1.
migrate() { ctl_exits "$1" 1 migrate "${@:2}" --state="$LS_WORK/migrate.json"; }

# run_switch NODE PROVIDER ARG...
run_switch() {
    "$(ctl_program)" --defaults-file="$(node_dir "$1")/my.cnf" migrate switch --yes --to "$2" --provider="$(library_of "$2")" \
        "${@:3}" >"$LS_WORK/switch.out"
}

# run_printed NODE PROVIDER COMMAND: a command that `migrate fence` has printed, for a server that has no systemd. It does not wait.
run_printed() {
    local words
    case $3 in
    "systemctl stop mariadb") kill -TERM "$(node_pid "$1")" ;;
    "lockstepctl migrate switch "*)
        read -ra words <<<"${3%% && *}"
        run_switch "$1" "$2" "${words[@]:3}" || return 1
        if [ "${3##* && }" = galera_new_cluster ]; then node_launch "$1" --wsrep-new-cluster; else node_launch "$1"; fi
        ;;
    *) return 1 ;;
    esac
}

# save_steps: those of the last `migrate fence --json` go to $LS_WORK/steps, as NODES|COMMAND.
save_steps() {
    python3 -c 'import json, sys
for step in json.load(sys.stdin)["steps"]: print(" ".join(n[4:] for n in step["nodes"]) + "|" + step["command"])' \
        <"$LS_WORK/ctl.out" >"$LS_WORK/steps"
}

# run_step PROVIDER NODES COMMAND: returns when those nodes have stopped or started.
run_step() {
    local i
    for i in $2; do run_printed "$i" "$1" "$3" || return 1; done
    for i in $2; do
        if [ "$3" = "systemctl stop mariadb" ]; then node_stop "$i"; else node_wait "$i"; fi || return 1
    done
}

# follow_steps PROVIDER: runs the steps of the last `migrate fence --json` beside `migrate verify --json`, whose output is the last then.
follow_steps() {
    local nodes command verify
    save_steps || return 1
    migrate 0 verify --json --timeout=150 &
    verify=$!
    while IFS='|' read -r nodes command <&3; do
        run_step "$1" "$nodes" "$command" 3<&- || { kill "$verify"; return 1; }
    done 3<"$LS_WORK/steps"
    wait "$verify"
}

# mark_files NODE...; kept_files NODE...: no SST has emptied their data directories since, under either provider.
mark_files() { for i in "$@"; do : >"$(node_dir "$i")/data/mark" || return 1; done; }
kept_files() { for i in "$@"; do [ -e "$(node_dir "$i")/data/mark" ] || return 1; done; }
