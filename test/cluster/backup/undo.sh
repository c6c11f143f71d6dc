# shellcheck shell=bash
# What the tests of `lockstepctl undo` share.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"

# commit NODE SQL: sets `seqno` to that of its last transaction.
commit() {
    must client "$1" --default-character-set=utf8mb4 -e "SET wsrep_sync_wait=15; $2"
    seqno=$(status "$1" wsrep_last_committed)
}
dump() {
    client "$1" --batch --binary-as-hex -e "SET wsrep_sync_wait=1; SELECT * FROM $2 ORDER BY 1, 2; CHECKSUM TABLE $2 EXTENDED" |
        md5sum
}
# undoes TABLE SQL: the SQL changes the table, and its undo on the other node restores it on both.
undoes() {
    local before
    before=$(dump 1 "$1")
    commit 1 "$2"
    [ "$(dump 2 "$1")" != "$before" ] && ctl_exits 0 2 undo "$seqno" --yes &&
        values_are '=' "$before $before" "$(dump 1 "$1") $(dump 2 "$1")"
}
# refuses TABLE REGEX ARGUMENT...: with this reason, and without a change.
refuses() {
    local before
    before=$(dump 1 "$1")
    ctl_exits 4 1 undo "${@:3}" --yes && ctl_said "$2" && values_are '=' "$before" "$(dump 1 "$1")"
}
