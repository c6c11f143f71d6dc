# shellcheck shell=bash
# The files of each released build, after a clean stop and after a crash of all nodes, start under this build without an
# operator and without an SST. At the crash a client is writing, and one node has DDL in its log that it has not executed.
# A crash inside an ALTER TABLE needs an SST only on the node that it has interrupted.
# shellcheck source=test/cluster/lib/upgrades.sh
. "$(dirname "$0")/lib/upgrades.sh"
profile_without log_key "the oldest release has no such option"
# VERSION:COMMIT. 0.1.0 was released twice, with cluster formats 2 and 3.
releases=(0.1.0:4fc6e78 0.1.0:0a71a58 0.2.0:983d4120 0.3.0:9404e66b 0.4.0:8ca7683f 0.5.0:7bb769e1 0.6.0:271ca7f7 0.7.0:e467087f 0.8.0:a5b87ebf)
test_begin
must with_plugin
own=$(sed -n 's/^project(lockstep VERSION \([0-9.]*\) .*/\1/p' "$LS_ROOT/CMakeLists.txt")
mapfile -t versions < <(sed -n 's/^## \([0-9.]*\)$/\1/p' "$LS_ROOT/CHANGELOG.md" | grep -vxF "$own")
for version in "${versions[@]}"; do
    expect "the changelog's $version is among them" grep -qF " $version:" <<<" ${releases[*]}"
done
must gcc -shared -fPIC -o "$LS_WORK/hold_ddl.so" shims/hold_ddl.c
NODE_PRELOAD=$LS_WORK/hold_ddl.so
NODES=2

providers() { echo "$(sql 1 "SELECT @@wsrep_provider") $(sql 2 "SELECT @@wsrep_provider")"; }
has_column() { [ "$(sql "$1" "SET wsrep_sync_wait = 0; SHOW COLUMNS FROM t.d LIKE '$2'" | wc -l)" = 1 ]; }
definition() { sql "$1" "SET wsrep_sync_wait = 1; SHOW CREATE TABLE t.d"; }

# node2_falls_behind: its appliers wait for a table until it is killed.
node2_falls_behind() {
    must session_open gate 2
    must answers gate "LOCK TABLES t.s WRITE"
    must sql 1 "INSERT INTO t.s (trx, n) VALUES ('held', 1)"
}
ends_by_stop() {
    load_stop "$load"
    for i in 2 1; do must node_stop "$i"; done
}
crash() {
    kill -STOP "$(node_pid 1)" "$(node_pid 2)"
    for i in 2 1; do node_kill "$i"; done
    session_close gate
    load_stop "$load"
}
# Formats 5 and 6 hash DEFAULT NULL differently from this release.
ends_by_crash() {
    node2_falls_behind
    sql 1 "ALTER TABLE t.d ADD late INT DEFAULT NULL" 2>/dev/null &
    must wait_until 30 has_column 1 late
    must load_grows "$load"
    must eval '! has_column 2 late'
    crash
}
ends_by_crash_in_ddl() {
    local hold
    hold=$(node_dir 1)/data/hold_ddl
    node2_falls_behind
    echo '#sql-alter' >"$hold"
    sql 1 "ALTER TABLE t.d ADD late INT DEFAULT NULL, ALGORITHM=COPY" 2>/dev/null &
    must wait_until 30 test -e "$hold.reached"
    sleep 0.5 # node2 writes the statement to its log
    crash
    rm "$hold"*
}

for release in "${releases[@]}"; do
    [[ -z ${RELEASES:-} || " $RELEASES " = *" ${release#*:} "* ]] || continue
    use_release "${release#*:}"
    ends=(stop crash)
    [[ $release != 0.[36].0:* ]] || ends+=(crash_in_ddl)
    for how in "${ends[@]}"; do
        say "  $release, $how"
        for i in 1 2; do must node_wipe "$i"; done
        release_launch
        must values_are = "${old#*=} ${old#*=}" "$(providers)"
        must sql 1 "CREATE TABLE t.d (i INT PRIMARY KEY, v INT DEFAULT NULL); INSERT INTO t.d (i) VALUES (1), (2)"
        must tables_equal "1 2" t.d
        load=${release#*:}$how
        load_start "$load" 1 t.k
        must load_grows "$load"
        member=$(status 2 wsrep_gcomm_uuid) cluster=$(status 2 wsrep_cluster_state_uuid)
        "ends_by_$how"

        log_mark 1 2
        for i in 1 2; do node_launch "$i"; done
        for i in 1 2; do must node_wait "$i"; done
        expect "both nodes run this build" eval "! providers | grep -qF ${old#*=}"
        if [ "$how" = crash_in_ddl ]; then expect "no SST for node2" came_back_by_ist 2; else expect "no SST" came_back_by_ist 1 2; fi
        expect_same "the same cluster and member" "$cluster $member" "$(status 2 wsrep_cluster_state_uuid) $(status 2 wsrep_gcomm_uuid)"
        expect "format 10" has_format 2 10
        must sql 1 "INSERT INTO t.k VALUES ('later'); ALTER TABLE t.d ADD later INT"
        for i in 1 2; do expect "node$i has every acknowledged row" nothing_lost "$load" "$i" t.k; done
        expect "equal rows" tables_equal "1 2" t.k t.s t.d
        expect_same "equal definitions" "$(definition 1)" "$(definition 2)"
        [ "$how" != crash ] || expect "with the statement that node2 had not executed" has_column 2 late
        expect "status finds nothing wrong" eventually ctl_exits 0 2 status
    done
done
