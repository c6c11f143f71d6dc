# shellcheck shell=bash
# For the tests of sequences under cluster.transparent, in the database t.
# shellcheck source=test/cluster/lib/transparent.sh
. "$(dirname "$0")/lib/transparent.sh"

# in_t NODE STATEMENTS: once that node has applied all commits so far.
in_t() { sql "$1" "SET wsrep_sync_wait = 15; USE t; $2"; }

# draws NODE STATEMENTS: adds the values that they print to those of never_repeated, and prints them.
draws() { in_t "$@" >"$LS_WORK/drawn.last" && tee -a "$LS_WORK/drawn" <"$LS_WORK/drawn.last" | xargs; }

# never_repeated COUNT: at least so many lines were drawn, and none twice.
never_repeated() {
    local twice
    twice=$(sort "$LS_WORK/drawn" | uniq -d | head -n 5 | xargs)
    [ -z "$twice" ] && [ "$(wc -l <"$LS_WORK/drawn")" -ge "$1" ] && return 0
    say "    $(wc -l <"$LS_WORK/drawn") were drawn; twice: $twice"
    return 1
}

# rows_are_equal "NODE..." SEQUENCE...
rows_are_equal() {
    local name i
    for name in "${@:2}"; do
        for i in $1; do in_t "$i" "SELECT * FROM $name" || echo "node$i has failed"; done >"$LS_WORK/rows"
        [ "$(sort -u "$LS_WORK/rows" | wc -l)" = 1 ] || { say "$(cat "$LS_WORK/rows")"; return 1; }
    done
}
