# shellcheck shell=bash
# Commits that a vote discards. Source it after lib.sh.
. "$LS_ROOT/test/cluster/lib/ctl.sh"

alone() { sql "$1" "SET SESSION wsrep_on=OFF; $2"; } # not replicated
is_out() { [ "$(status "$1" wsrep_cluster_status)" = Disconnected ]; }

# reports COUNT NODE...: each of them reports so many commits, and has saved those that it lists.
reports() {
    local i
    for i in "${@:2}"; do
        [ "$(status "$i" lockstep_discarded_count)" = "$1" ] &&
            status "$i" lockstep_discarded_commits | jq --exit-status 'all(.file)' >/dev/null || return 1
    done
}

# listed NODE FIELD: of the oldest commit that it reports.
listed() { status "$1" lockstep_discarded_commits | jq --raw-output --exit-status ".[0].$2"; }

# as_printed NODE REGEX: runs the commands of that node's `lockstepctl discarded` that match, as an operator on its machine would.
as_printed() { ctl "$1" discarded >"$LS_WORK/listing"; run_advice "$@"; }

# run_advice NODE REGEX: the same for the output in $LS_WORK/listing.
run_advice() {
    sed -n 's/^    //p' "$LS_WORK/listing" | grep -E -- "$2" >"$LS_WORK/advice" || return 1
    (
        node=$1
        # shellcheck disable=SC2317 # the advice calls them
        {
            lockstepctl() { if [ "$1" = discarded ]; then ctl "$node" "$@" --yes; else ctl "$node" "$@"; fi; }
            mariadb-binlog() { command mariadb-binlog --no-defaults "$@"; }
            mariadb() { unset -f mariadb && client "$node" "$@"; }
        }
        set -o pipefail
        cd "$LS_WORK" && while read -r line; do eval "$line" </dev/null || exit; done <advice
    )
}
put_back() { as_printed "$1" '^lockstepctl discarded put-back'; }
# put_back_unchecked NODE: follows the advice with which put-back refuses what it cannot check.
put_back_unchecked() {
    ! put_back "$1" >"$LS_WORK/refusal" 2>&1 && mv "$LS_WORK/refusal" "$LS_WORK/listing" && rm -f "$LS_WORK"/discarded-*.binlog &&
        run_advice "$1" '^lockstepctl log export|^mariadb-binlog'
}
dismiss() { exits_with 0 as_printed "$1" '^lockstepctl discarded dismiss'; }
