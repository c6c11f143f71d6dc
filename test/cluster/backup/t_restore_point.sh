# Random transactions and DDL on all nodes under faults; then restores to random seqnos equal the checksums taken there.
# RESTORE_SEED=N repeats the choices.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
. "$(dirname "$0")/backup/restores.sh"
test_begin
RANDOM=${RESTORE_SEED:=$$}
say "  seed $RESTORE_SEED"
store=$LS_WORK/archive
echo "1;$(openssl rand -hex 32)" >"$LS_WORK/keys"
chmod 600 "$LS_WORK/keys"
server_owns "$LS_WORK/keys"
NODE_OPTIONS="gcache.size=8M;log.key_file=$LS_WORK/keys"
must cluster_start 3
printf '[lockstepctl]\narchive-dir=%s\n' "$store" | tee -a "$LS_WORK"/n[123]/my.cnf >/dev/null

alter_slow() {
    must exits_with 0 connected 2 alter t.slow "ADD INDEX (n)" --method online
    must exits_with 0 connected 3 alter t.slow "MODIFY n BIGINT" --method fenced
}
declines() { exits_with 4 on 1 restore --datadir "$LS_WORK/never" --yes "${@:2}" && ctl_said "$1" && ! test -e "$LS_WORK/never"; }

mkdir "$LS_WORK/elsewhere"
server_owns "$LS_WORK/elsewhere"
must sql 1 "CREATE DATABASE t; CREATE TABLE t.t0 (id INT PRIMARY KEY, n INT, v TEXT); CREATE TABLE t.t1 LIKE t.t0;
    CREATE TABLE t.t2 LIKE t.t0; CREATE TABLE t.slow LIKE t.t0; INSERT INTO t.t0 VALUES (1, 0, '')"
expect "an archiver does not create a missing archive" exits_with 3 on 1 archive --once
must session_open slow 3
must session slow "SET $(fragments_of 1)"
must session slow "BEGIN"
must session slow "INSERT INTO t.slow VALUES (1, 1, 'before the backup')"
round back_up 1
for i in 1 2 3; do
    setsid "$(ctl_program)" --defaults-file="$(node_dir "$i")/my.cnf" archive 2>"$LS_WORK/archiver$i" &
    LS_PID[archiver$i]=$!
done
must session slow "COMMIT"
session_close slow
must sql 2 "CREATE ROLE r; CREATE TRIGGER t.g BEFORE INSERT ON t.t1 FOR EACH ROW SET NEW.n = NEW.n + 1; USE t;
    INSERT INTO slow SELECT seq, seq, REPEAT('y', 1000) FROM seq_2_to_5000"
must sql 1 "SET NAMES latin1, sql_mode=ANSI_QUOTES, foreign_key_checks=0, collation_server=latin2_bin; CREATE DATABASE other;
    CREATE TABLE t.\"session\" (id INT PRIMARY KEY, c CHAR(9) CHARSET utf8mb4 DEFAULT 'é', FOREIGN KEY (id) REFERENCES nowhere (id))"
round crash 1
round crash $((RANDOM % 2 + 2))
kill -KILL "${LS_PID[archiver1]}"
round outage
sleep 1
moment=$(date '+%F %T')
at_moment=${points[-1]}
round back_up 2
round alter_slow
last=${points[-1]}
expect "the archive reaches the last commit" eventually is_archived 1 "$last"
connected 1 status >"$LS_WORK/ctl.out"
expect "status shows its lag" ctl_said "The archive is at seqno"

for point in "${points[1]}" "${points[RANDOM % 2 + 2]}" "${points[RANDOM % 2 + 4]}"; do
    expect "a restore to seqno $point has the state taken there" restored_equals "$point" --before $((point + 1))
done
expect "so has a restore to a time" restored_equals "$at_moment" --to "$moment"
oldest=$(basename "$(find "$store/backups" -mindepth 1 -maxdepth 1 -type d | sort | head -n 1)")
expect "and one to the end, from the older backup" restored_equals "$last" --to latest --backup "$oldest"
expect_different "the result is a new cluster" "$(status 1 wsrep_cluster_state_uuid)" "$(status 4 wsrep_cluster_state_uuid)"
node_kill 4
kill "${LS_PID[archiver2]}" "${LS_PID[archiver3]}"
wait "${LS_PID[archiver2]}" "${LS_PID[archiver3]}"
unset "LS_PID[archiver1]" "LS_PID[archiver2]" "LS_PID[archiver3]"

expect "a point beyond the archive is refused" declines "before that point" --before $((last + 1000))
expect "so is one before the first backup" declines "no backup from before" --to yesterday
echo "2;$(openssl rand -hex 32)" >"$LS_WORK/other-keys"
chmod 600 "$LS_WORK/other-keys"
expect "and a missing key" declines "key" --to latest --key-file "$LS_WORK/other-keys"
segments=("$store"/log/1/*.seg)
middle=$(find "$store/log/1" -name '*.seg' -size +4M | head -n 1)
cp -p "$middle" "$LS_WORK/segment"
printf XXXX | dd of="$middle" bs=1 seek=3000000 conv=notrunc status=none
expect "and a corrupt segment" declines "corrupt" --to latest --backup "$oldest"
rm "$middle"
expect "and a missing one" declines "missing|gap" --to latest --backup "$oldest"
mv "$LS_WORK/segment" "$middle"
mv "${segments[1]}" "$LS_WORK/segment"
connected 1 status >"$LS_WORK/ctl.out"
expect "which status shows" ctl_said "a segment is missing"
mv "$LS_WORK/segment" "${segments[1]}"
echo >>"$store/backups/$oldest/data/t/t0.frm"
expect "and a changed backup" declines "were changed or are corrupt" --to latest --backup "$oldest"

expect "prune removes the older backup" exits_with 0 on 1 backup prune --keep 1 --yes
expect "and its log" test ! -e "$store/backups/$oldest" -a ! -e "${segments[0]}"
expect "the newer one still restores" restored_equals "$last" --to latest
expect "a data directory is never overwritten" exits_with 4 on 1 restore --datadir "$(node_dir 4)/data" --to latest --yes

# The restored cluster has another history.
printf '[lockstepctl]\narchive-dir=%s\n' "$store" >>"$(node_dir 4)/my.cnf"
must sql 4 "INSERT INTO t.t0 (id, n) VALUES (-1, 0)"
expect "its log does not continue the archive" exits_with 1 on 4 archive --once
must node_stop 3
rm -f "$(node_dir 3)"/data/lockstep* "$(node_dir 3)/data/grastate.dat"
must sql 1 "UPDATE t.t0 SET n = n + 1; UPDATE t.t0 SET n = n + 1"
sleep 2
must node_start 3
expect "a node whose log begins later reports the gap" exits_with 1 on 3 archive --once
connected 1 doctor >"$LS_WORK/ctl.out"
expect "and doctor shows it" ctl_said "there is a gap"
node_kill 4
must node_stop 1
must node_stop 2
must sql 3 "CREATE TABLE t.far (id INT PRIMARY KEY) DATA DIRECTORY '$LS_WORK/elsewhere'"
back_up 3
must sql 3 "INSERT INTO t.far VALUES (1)"
expect "a new backup begins a new timeline" exits_with 0 on 3 archive --once --json
expect "which is the second" ctl_json "j['timeline'] == 2"
must node_stop 3
before=$(md5sum <"$LS_WORK/elsewhere/t/far.ibd")
expect "it restores" exits_with 0 on 1 restore --datadir "$LS_WORK/second" --to latest --yes
expect_same "and leaves a table outside of the old data directory alone" "$before" "$(md5sum <"$LS_WORK/elsewhere/t/far.ibd")"
