# Each function that the server accepts in the default of a new column gives all nodes the same rows, or is refused.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t"
must eval "/usr/bin/python3 programs/alter_functions.py '$(node_dir 1)/sock' >'$LS_WORK/calls'"
mapfile -t calls <"$LS_WORK/calls"
expect "there are over 200" test "${#calls[@]}" -gt 200

# add_columns FIRST COUNT: drops each call that is refused, until the statement passes.
add_columns() {
    local i change
    while :; do
        change=''
        for ((i = $1; i < $1 + $2; i++)); do
            [ -z "${calls[i]:-}" ] || change+=", ADD c$i LONGBLOB DEFAULT (${calls[i]})"
        done
        run 1 "SET sql_mode = ''; ALTER TABLE a FORCE $change" 2>"$LS_WORK/answer" && return 0
        i=$(sed -En 's/^ERROR 1180 .* fill column c([0-9]+) .*/\1/p' "$LS_WORK/answer")
        [ -n "$i" ] || { cat "$LS_WORK/answer" && return 1; }
        echo "${calls[i]%%(*}" >>"$LS_WORK/refused"
        calls[i]=''
    done
}
rows() { run "$1" "SET wsrep_sync_wait = 1; SELECT * FROM a" | cat -v; }
for ((first = 0; first < ${#calls[@]}; first += 60)); do
    must run 1 "CREATE OR REPLACE TABLE a (id INT PRIMARY KEY); INSERT INTO a VALUES (1), (2)"
    must add_columns $first 60
    expect_same "calls $first to $((first + 59)) give equal rows" "$(rows 1)" "$(rows 2)"
done
say "  refused: $(paste -sd ' ' "$LS_WORK/refused")"
expect "few are refused" test "$(wc -l <"$LS_WORK/refused")" -lt 25
must run 1 "CREATE SEQUENCE s INCREMENT BY 0"
for default in "NEXT VALUE FOR s" "NEXTVAL(s)" CURRENT_USER "(@v)"; do
    expect "$default is refused" is_refused 1 "ALTER TABLE a ADD x TEXT DEFAULT $default" "column x"
done

must node_stop 2
must node_start 2 --secure-timestamp=YES
expect "so is the time under secure_timestamp" is_refused 2 "ALTER TABLE a ADD x DATETIME DEFAULT NOW()" secure_timestamp
