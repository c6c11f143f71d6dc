# Sessions that hold or wait for a lock of GET_LOCK().
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"

# holds SESSION NODE LOCK: opens the session, which gets the lock.
holds() { session_open "$1" "$2" && [ "$(session "$1" "SELECT GET_LOCK('$3', 10)")" = 1 ]; }

# is_in_state NODE STATE TEXT: a statement with this text is in that state.
is_in_state() {
    [ "$(sql "$1" "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE STATE = '$2' AND INFO LIKE '%$3%'")" = 1 ]
}

# waits SESSION NODE LOCK: opens the session, which waits for the lock. session_answer has the result.
waits() {
    session_open "$1" "$2" && session_send "$1" "SELECT GET_LOCK('$3', 120) AS $1" && wait_until 20 is_in_state "$2" "User lock" "AS $1"
}

# has_closed NODE COUNT: it has closed so many connections of former holders.
has_closed() { [ "$(grep -c "its locks of GET_LOCK() ended" "$(node_log "$1")")" = "$2" ]; }

# is_closed SESSION STATEMENT: it fails because the server has closed the connection.
is_closed() { grep -qE "^ERROR (2006|2013) " <(session "$1" "$2" 2>/dev/null); }
