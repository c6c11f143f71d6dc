# shellcheck shell=bash
# The position for a cluster manager comes from the log that the server would use, whoever asks and however the server gets
# its options. A file that cannot be read or found never passes for an empty one.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/managers/reported.sh
. "$(dirname "$0")/managers/reported.sh"
[ "$(id -u)" = 0 ] || die "this test runs lockstepctl as another user than the server, and needs root"
test_begin
must wrapper_install
dir=$(node_dir 1) cache=$LS_WORK/cache
must mkdir "$cache"
must server_owns "$cache"
NODE_OPTIONS="gcache.dir=$cache"
must cluster_start 1
must keys_table 1 t.k
uuid=$(status 1 wsrep_cluster_state_uuid)
rows=0

# crash: with 50 commits that only the log has. InnoDB may flush at any time, so its files of before are put back.
crash() {
    must node_stop 1
    must cp -a "$dir/data" "$dir/before"
    must node_start 1 --wsrep-new-cluster
    must sql 1 "$(seq -f "INSERT INTO t.k VALUES ('%g');" $((rows + 1)) $((rows + 50)))"
    rows=$((rows + 50))
    last=$(status 1 wsrep_last_committed)
    node_kill 1
    must cp -a "$dir/data/grastate.dat" "$dir/before/"
    must rm -r "$dir/data"
    must mv "$dir/before" "$dir/data"
}
# asked FILE ARG...: the seqno that the wrapper reports with this option file.
asked() {
    rm -f "$LS_WORK/tmp/asked.log"
    (cd / && as_server "$LS_WORK/bin/lockstep-mariadbd-safe" --defaults-file="$LS_WORK/$1" "${@:2}" --wsrep-recover \
        --log-error="$LS_WORK/tmp/asked.log") >/dev/null 2>&1
    position_in "$LS_WORK/tmp/asked.log"
}
start_at_reported() {
    rm "$dir/started"
    must node_start 1 --wsrep-new-cluster --wsrep-start-position="$uuid:$last"
    expect_same "$1" "$rows" "$(sql 1 "SELECT COUNT(*) FROM t.k")"
}

crash
grep -v '^datadir' "$dir/my.cnf" >"$LS_WORK/no-datadir.cnf"
sed "s|;gcache.dir=$cache||" "$dir/my.cnf" >"$LS_WORK/no-cache.cnf"
printf '[mariadb-10.5]\nwsrep-provider-options=gcache.size=1G\n' | cat "$dir/my.cnf" - >"$LS_WORK/leftover.cnf"
printf '[mysqld_b]\nwsrep-provider-options=gcache.dir=%s\n' "$cache" | cat "$LS_WORK/no-cache.cnf" - >"$LS_WORK/suffix.cnf"
expect_same "the data directory on the command line" "$last" "$(asked no-datadir.cnf --datadir="$dir/data")"
expect_same "a group for another server version" "$last" "$(asked leftover.cnf)"
expect_same "a group with a suffix" "$last" "$(asked suffix.cnf --defaults-group-suffix=_b)"
expect_same "provider options on the command line" "$last" "$(asked no-cache.cnf --wsrep_provider_options="gcache.dir=$cache")"
expect_silent "options that lead to no log give no position" asked no-cache.cnf
expect "and an error" grep -q "has no write-set log" "$LS_WORK/tmp/asked.log"
echo nonsense >"$dir/data/lockstep-no-quorum.dat"
expect_silent "nor does a corrupt record of lost quorum" reported 1
rm "$dir/data/lockstep-no-quorum.dat"

must reported 1
stored=$(stored 1)
mark=$dir/data/lockstep-reported.dat
rm -f "$mark"
echo untouched >"$LS_WORK/roots-file"
ln -s "$LS_WORK/roots-file" "$mark.new"
expect_same "root gets the position" "$uuid:$last" \
    "$(umask 077 && "$(ctl_program)" --defaults-file="$dir/my.cnf" recovery-position "$uuid:$stored")"
expect_same "and follows no link" untouched "$(cat "$LS_WORK/roots-file")"
expect_same "the record is the server's" "$(stat -c %U "$dir/data")" "$(stat -c %U "$mark")"
start_at_reported "a start at that position has all rows"

crash
must reported 1
must chown root:root "$mark"
must chmod 600 "$mark"
start_at_reported "also if the server cannot read the record"
expect "which it logs" log_says 1 "Ignoring --wsrep_start_position"
