# shellcheck shell=bash
# Writes to the schema of the production profile (scripts/lib/profile.sql), and compares it between nodes. Part of lib.sh.
# shellcheck disable=SC2154 # the keys of LS_PID are words, not variables

production_exists() { [ -s "$LS_WORK/profile/cluster" ]; }

# production_asks NODE STATEMENT: after everything that is committed.
production_asks() { sql_within 60 "$1" "SET SESSION wsrep_sync_wait=15; $2"; }

# production_load_start NAME NODE: a few transactions a second, until production_load_stop or the end of the connection.
# With LOAD_KEYS_ONLY set, it starts none.
production_load_start() {
    production_exists && [ -z "${LOAD_KEYS_ONLY:-}" ] || return 0
    production_load_stop "$1"
    # shellcheck disable=SC2016 # for the shell below
    setsid bash -c 'while echo "CALL production.trade(1);"; do sleep 0.2; done |
        exec mariadb --no-defaults -u root --socket="$0" --skip-reconnect --force' "$(node_dir "$2")/sock" >/dev/null 2>&1 9>&- &
    LS_PID[production_$1]=$!
    disown $!
}

production_load_stop() {
    [ -z "${LS_PID[production_$1]:-}" ] || server_end_session "${LS_PID[production_$1]}"
    unset "LS_PID[production_$1]"
}

# production_component NODE: names the primary component of a node that is Synced, and fails for any other.
production_component() {
    local answer
    node_alive "$1" && answer=$(sql_within 10 "$1" "SHOW GLOBAL STATUS WHERE Variable_name IN ('wsrep_cluster_state_uuid',
        'wsrep_incoming_addresses', 'wsrep_local_state_comment', 'wsrep_ready')" 2>/dev/null | sort | cut -f 2 |
        sed 's/^Joined: .*/Synced/' | paste -sd ' ') &&
        [[ $answer = *" Synced ON" ]] && echo "$answer"
}

# production_is_due NODE: it is Synced, in the cluster that created the schema or in one that was made from its data.
production_is_due() {
    local component
    component=$(production_component "$1") &&
        [[ $component = "$(<"$LS_WORK/profile/cluster") "* || -d $(node_dir "$1")/data/production ]]
}

# production_contents NODE: a line that begins with "sound" if the schema's invariants hold, with checksums of rows and definitions.
production_contents() {
    local rows definitions
    rows=$(production_asks "$1" "USE production; SELECT IF(customers >= 50 AND customers = found AND customers = invoices
            AND billed = booked, 'sound', 'broken'), totals.*
        FROM (SELECT (SELECT COUNT(*) FROM customer) customers, COUNT(*) invoices, SUM(amount) billed,
            (SELECT COUNT(*) FROM customer WHERE MATCH (remarks) AGAINST ('+punctually' IN BOOLEAN MODE)) found,
            (SELECT SUM(amount) FROM ledger) booked FROM invoice) totals;
        CHECKSUM TABLE customer, invoice, ledger EXTENDED") || return 1
    definitions=$(production_asks "$1" "USE production; SHOW CREATE TABLE customer; SHOW CREATE TABLE invoice; SHOW CREATE TABLE ledger;
        SHOW CREATE SEQUENCE invoice_number; SELECT body FROM mysql.proc WHERE db = DATABASE();
        SELECT body, starts FROM mysql.event WHERE db = DATABASE();
        SELECT ACTION_STATEMENT FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA = DATABASE() ORDER BY 1") || return 1
    echo "${rows//[$'\t\n']/ } definitions $(sed -E 's/ AUTO_INCREMENT=[0-9]+//' <<<"$definitions" | cksum)"
}

# A test may end just before a node notices that it has lost quorum.
production_trades() {
    ! production_is_due "$1" || [ "$(status "$1" lockstep_role)" = replica ] ||
        production_asks "$1" "EXECUTE IMMEDIATE IF(@@read_only, 'DO 0', 'CALL production.trade(1)')"
}

# Every Synced node takes a write, unless it is read-only or a replica. Then its schema is sound, and equal within its component.
production_holds() {
    local i component contents
    local -A of_component=()
    for i in "${!LS_PID[@]}"; do
        [[ $i != production_* ]] || production_load_stop "${i#production_}"
    done
    for i in 1 2 3 4 5; do
        wait_until 20 production_trades "$i" 2>/dev/null || production_trades "$i" || { say "    node$i takes no write" && return 1; }
    done
    for i in 1 2 3 4 5; do
        production_is_due "$i" || continue
        contents=$(production_contents "$i")
        component=$(production_component "$i") || continue
        say "    node$i: $contents"
        [[ $contents = sound* && $contents = "${of_component[$component]:=$contents}" ]] || return 1
    done
    [ "${#of_component[@]}" -gt 0 ] || say "    no node is Synced, so the profile's schema is not compared"
}
