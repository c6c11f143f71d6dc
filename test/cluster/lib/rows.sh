# shellcheck shell=bash
# Checks on the status plugin's lists and on /health. A check is a Python expression.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"

# json_holds EXPRESSION: true of `rows`, the JSON values on the lines of stdin, and of `last`, the last of them.
json_holds() {
    python3 -S -c 'import json, sys
rows = [json.loads(line) for line in sys.stdin.buffer]
sys.exit(not (rows and eval("(" + sys.argv[1] + ")", {"rows": rows, "last": rows[-1]})))' "$1" 2>/dev/null
}

# rows_of NODE LIST [CLIENT_ARG...]: the rows of member, conflict or event, a line each.
rows_of() {
    client "$1" "${@:3}" --batch --raw --skip-column-names -e "SET wsrep_sync_wait=0; SELECT VARIABLE_VALUE
        FROM information_schema.SESSION_STATUS WHERE VARIABLE_NAME LIKE 'lockstep\\_$2\\_row\\_%' ORDER BY VARIABLE_NAME"
}

rows_hold() { rows_of "$1" "$2" | tee "$LS_WORK/rows" | json_holds "$3"; }
health_holds() { { health_get "$1" /health | tr -d '\n'; } | tee "$LS_WORK/rows" | json_holds "$2"; }

soon_or_show() {
    wait_until 60 "$@" && return 0
    sed 's/^/    /' "$LS_WORK/rows"
    return 1
}

# expect_rows TEXT NODE LIST EXPRESSION, expect_health TEXT NODE EXPRESSION: it becomes true.
expect_rows() { expect "$1" soon_or_show rows_hold "${@:2}"; }
expect_health() { expect "$1" soon_or_show health_holds "${@:2}"; }
