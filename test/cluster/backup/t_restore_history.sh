# A random history with a fork, a way back, second clusters, a new node, wrong clocks and pruning. A restore that exits with 0 equals
# what this cluster had at that point, and while status is healthy, every point restores. RESTORE_SEED=N repeats the choices,
# ARCHIVE_KIND=plain, file or s3 is the archive, and EVENTS a list of the functions below.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
. "$(dirname "$0")/backup/restores.sh"
. "$(dirname "$0")/backup/strict_store.sh"
RANDOM=${RESTORE_SEED:=$$}
kinds=(plain file s3)
kind=${ARCHIVE_KIND:-${kinds[RESTORE_SEED % 3]}}
test_begin
say "  seed $RESTORE_SEED, $kind"
must cluster_start 2
echo "1;$(openssl rand -hex 32)" >"$LS_WORK/archive.key"
chmod 600 "$LS_WORK/archive.key"
case $kind in
plain) place=("$LS_WORK/archive") ;;
file) place=("file://$LS_WORK/archive" --archive-key-file "$LS_WORK/archive.key") ;;
s3)
    must strict_store_start
    key_file first
    place=(s3://backups/one --s3-endpoint "http://127.0.0.1:$(port_of 5 6)" --s3-credentials-file "$LS_WORK/credentials"
        --archive-key-file "$LS_WORK/archive.key")
    ;;
esac
set_up() {
    includes_options "$1"
    must sets_up 0 "$1" "${place[@]}" --backup-test-every 0 "${@:2}"
    archiver_start "$1"
}
# copy_options NODE: it has the cluster's settings for backups.
copy_options() { includes_options "$1" && cp "$LS_WORK/backup.cnf" "$(node_dir "$1")/conf.d"; }
# replace NODE: by an empty machine, which joins and is set up without a retention.
replace() {
    [ -z "${LS_PID[archiver$1]:-}" ] || archiver_kill "$1"
    must node_stop "$1"
    node_wipe "$1"
    must node_start "$1"
    must cluster_wait_size 2 1 2
    set_up "$1"
}
archived() { must eventually is_archived "$1" "$(status "$1" wsrep_last_committed)"; }
# table_is NODE POINT ARG...: restore --table brings the rows of that point.
table_is() {
    sql "$1" "DROP DATABASE IF EXISTS fetched; CREATE DATABASE fetched" &&
        exits_with 0 connected "$1" restore --table t.t0 --as fetched.t0 --yes "${@:3}" &&
        expect_same "with the rows of point $2" "$(grep -P '^t.t0\t' "$LS_WORK/state.$2" | cut -f 2)" \
            "$(sql "$1" "CHECKSUM TABLE fetched.t0 EXTENDED" | cut -f 2)"
}
refuses_table() { answers 4 "add --timeline [0-9]" "$1" restore --table t.t0 --replace --yes "${@:2}"; }

back_up_again() { back_up $((RANDOM % 2 + 1)); }
new_node() { replace $((RANDOM % 2 + 1)); }
wrong_clocks() {
    local days=$(((RANDOM % 2 * 2 - 1) * (RANDOM % 400 + 3)))
    say "    $days days"
    must off_by "$days" exits_with 0 connected 2 backup
    mark 1 own
    must off_by "${days#-}" exits_with 0 connected 1 backup prune --yes
    must exits_with 0 connected 2 backup run
}
prune() {
    back_up 1
    mark 2 own
    restorable_from=${own[-1]}
    archived 1
    must exits_with 0 connected 2 backup prune --keep 1 --yes
}
# As a takeover by a standby site: node 1 is lost with commits that the archive has and node 2 lacks.
fork() {
    local common=${own[-1]}
    must node_stop 2
    mark 1 own
    mark 1 own
    archived 1
    archiver_kill 1
    node_kill 1
    forget_after "$common"
    sed -i 's/^safe_to_bootstrap: .*/safe_to_bootstrap: 1/' "$(node_dir 2)/data/grastate.dat"
    must node_start 2 --wsrep-new-cluster
    mark 2 own
    expect "after a forced bootstrap, no restore has the discarded commits" restores_are_right 2
    expect "a table of theirs is refused" refuses_table 2 --before $((seqno_of[foreign[-1]] + 1))
    expect "status asks for a backup" eventually status_warns 2 "there is a fork.*take a new backup"
    new_machine 4 && copy_options 4
    expect "on another machine the latest point is known to lack commits" exits_with 1 on 4 restore --to latest --datadir "$LS_WORK/never" --dry-run
    back_up 2
    archived 2
    replace 1
    # The log of node 2 may begin after the backup before.
    if ! backups_are_healthy 2 >/dev/null && grep -q accept-gaps "$LS_WORK/ctl.out"; then
        must sets_up 0 2 --accept-gaps
        restorable_from=${#seqno_of[@]}
    fi
}
# As the manual's "Take the whole cluster back".
take_back() {
    local point=${own[-1]} i
    mark 2 own
    archived 1
    for i in 2 1; do must node_stop $i; done
    rm -r "$(node_dir 1)/data"
    must exits_with 0 on 1 restore --to "@${time_of[point]}" --datadir "$(node_dir 1)/data" --yes
    expect "the restore says how to go on" ctl_said "lockstepctl backup --take-over"
    must node_start 1 --wsrep-new-cluster
    expect "the cluster is back at point $point" eval "state 1 | diff $LS_WORK/state.$point -"
    foreign+=("${own[@]}") own=()
    mark 1 own
    expect "no table comes from the old history unasked" refuses_table 1 --before $((seqno_of[foreign[-1]] + 1))
    expect "but as advised" table_is 1 "${foreign[-1]}" --before $((seqno_of[foreign[-1]] + 1)) \
        --timeline "$(grep -oP -- '--timeline \K[0-9]+' "$LS_WORK/ctl.err")"
    expect "status says how to go on" status_warns 1 "run 'lockstepctl backup --take-over'"
    must exits_with 3 connected 1 backup run
    back_up 1 --take-over
    expect "the timer's refusal ends with that" eventually backups_are_healthy 1
    restorable_from=${#seqno_of[@]}
    replace 2
}
backup_count() { connected 1 backup list --json 2>/dev/null | jq '.backups | length'; }
staging() {
    local before
    archived 1
    new_machine 3 && copy_options 3
    must eventually exits_with 0 on 3 restore --to latest --datadir "$(node_dir 3)/data" --yes
    must node_start 3 --wsrep-new-cluster
    expect "a new machine restores the latest point" eval "state 3 | diff $LS_WORK/state.${own[-1]} -"
    mark 3 foreign
    before=$(backup_count)
    expect "a second cluster takes no backup" answers 4 "belongs to another cluster" 3 backup
    expect "nor does its timer" answers 3 "belongs to another cluster" 3 backup run
    expect "it is not set up" sets_up 4 3
    expect "it prunes nothing" answers 4 "belongs to another cluster" 3 backup prune --keep 1 --yes
    expect "and archives nothing" answers 1 "belongs to another cluster" 3 archive --once
    expect "its status does not ask for a plain backup" status_warns 3 "If this is a copy, run 'lockstepctl backup setup --off'"
    expect_same "the archive has the same backups" "$before" "$(backup_count)"
    node_kill 3
}
# A copy of a node's disk has the cluster's UUID.
clone() {
    local writer
    must node_stop 2
    new_machine 3 && copy_options 3
    cp -a "$(node_dir 2)/data" "$(node_dir 3)"
    must node_start 2
    sed -i 's/^safe_to_bootstrap: .*/safe_to_bootstrap: 1/' "$(node_dir 3)/data/grastate.dat"
    must node_start 3 --wsrep-new-cluster
    mark 3 foreign
    archived 1
    (while sql 1 "UPDATE t.t0 SET n = n + 1 WHERE id = 1; REPLACE t.t0 (id, n) VALUES (1, $RANDOM)"; do sleep 0.3; done) 9>&- &
    writer=$!
    expect "a clone takes no backup while the cluster writes" answers 4 "same state UUID" 3 backup
    kill $writer && wait $writer
    node_kill 3
}

must sql 1 "CREATE DATABASE t; CREATE TABLE t.t0 (id INT PRIMARY KEY, n INT, v TEXT); CREATE TABLE t.t1 LIKE t.t0;
    CREATE TABLE t.t2 LIKE t.t0; INSERT INTO t.t0 VALUES (1, 0, '')"
set_up 1 --backup-keep-for 90d
set_up 2
cp "$(node_dir 1)/conf.d/backup.cnf" "$LS_WORK"
sleep 1
mark 1 own
for event in ${EVENTS:-$(shuf --random-source=<(yes "$RESTORE_SEED") -e back_up_again new_node wrong_clocks prune fork take_back staging clone)}; do
    say "  $event"
    $event
    mark $((RANDOM % 2 + 1)) own
    node=$((RANDOM % 2 + 1))
    expect "after $event, status becomes healthy" eventually backups_are_healthy $node
    expect "and all restores are right" restores_are_right $node
done
expect "the retention is as it was chosen" eval "exits_with 0 on 1 backup list --json && ctl_json \"j['keep_for'] == 90 * 86400\""
point=${own[RANDOM % ${#own[@]}]}
[ "$point" -ge "$restorable_from" ] || point=${own[-1]}
expect "a restore to point $point has the state taken there" restored_equals "$point" --before $((seqno_of[point] + 1))
node_kill 4
expect "and a table of the latest its rows" table_is 2 "${own[-1]}" --to latest
