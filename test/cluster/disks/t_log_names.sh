# shellcheck shell=bash
# The log's files are renamed when this release first starts on those of a released one, after a clean stop or a crash.
# The released one refuses to start on them afterwards.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
profile_without log_key "the old release has no such option"
without_read_wait
test_begin
need logrotate
rows=0

# The crash follows the writes at once, so InnoDB lacks rows that only the log has.
write() {
    sql 1 "$(for i in $(seq $((rows + 1)) $((rows + $1))); do echo "INSERT INTO t.b VALUES ($i, REPEAT('x', 100000));"; done)" &&
        rows=$((rows + $1))
}
has_no_plain_logs() { [ -z "$(find "$data" -name 'lockstep-*.log' -type f ! -name lockstep-recovery.log)" ]; }
# A rule for *.log would take the server's tc.log too, without which it does not recover.
rotate() {
    printf '%s\n' "$data/lockstep*.log {" "$1" "rotate 1" missingok "su $(stat -c '%U %G' "$data")" "}" >"$LS_WORK/rule" &&
        logrotate --force --state "$LS_WORK/rotated" "$LS_WORK/rule"
}
# restart WHAT STOP: the only node returns with all rows, as the member that it was.
restart() {
    local what=$1 stop=$2
    must write 30
    must "$stop" 1
    log_mark 1
    if [ "$stop" = node_stop ]; then must node_start 1 --wsrep-new-cluster; else must node_start 1; fi
    expect_same "$what" "$rows" "$(sql 1 "SELECT COUNT(*) FROM t.b")"
    expect "  with its log and identity" eval "! log_adds 1 'Not using the write-set log|new member id|has replaced'"
}
rotate_and_kill() { rotate create && rotate copytruncate && node_kill "$1" && rotate create; }

NODE_OPTIONS="gcache.size=8M"
NODE_CNF="innodb-flush-log-at-timeout=2700"
must cluster_prepare 1
data=$(node_dir 1)/data
for release in 4fc6e78 0a71a58; do
    must "$LS_ROOT/scripts/build-release" $release
    must install -m 644 "$LS_ROOT/build/releases/$release/liblockstep.so" "$LS_WORK/$release.so"
    old=--wsrep-provider=$LS_WORK/$release.so
    for stop in node_stop node_kill; do
        must node_wipe 1
        must node_start 1 "$old" --wsrep-new-cluster
        must sql 1 "CREATE DATABASE t; CREATE TABLE t.b (id INT PRIMARY KEY, b LONGBLOB)"
        rows=0
        restart "this release starts on the files of $release ($stop)" $stop
        expect "  and none of them ends in .log" has_no_plain_logs
    done
done
restart "logrotate takes nothing" rotate_and_kill

only_identity_is_linked() { [ "$(find "$data" -type l -printf %f)" = lockstep-identity.log ]; }
expect "the segments have no old names" only_identity_is_linked
must rotate_and_kill 1
before=$(cat "$data"/lockstep-*.sst | md5sum)
for release in 4fc6e78 0a71a58; do
    log_mark 1
    node_launch 1 "--wsrep-provider=$LS_WORK/$release.so"
    expect "$release refuses to start" ends_within 60 1
    expect "  and says why" log_adds 1 "written by a newer version"
    node_kill 1
done
expect_same "and the files are as they were" "$before" "$(cat "$data"/lockstep-*.sst | md5sum)"
must node_start 1
expect_same "this release has all rows" "$rows" "$(sql 1 "SELECT COUNT(*) FROM t.b")"
