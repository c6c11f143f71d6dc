# shellcheck shell=bash
# A cluster of the latest release is upgraded under writes. Its archive is continued, and restores the commits of both releases.
# shellcheck source=test/cluster/upgrades.sh
. "$(dirname "$0")/upgrades.sh"
# shellcheck source=test/cluster/backup.sh
. "$(dirname "$0")/backup.sh"
LATEST=271ca7f7
test_begin
must with_plugin
cluster_of_release $LATEST
released=$LS_ROOT/build/releases/$LATEST/lockstepctl
place=("file://$LS_WORK/archive" --archive-key-file "$LS_WORK/key")
rows() { sql "$1" "SET wsrep_sync_wait = 1; SELECT * FROM t.k ORDER BY 1" | cksum; }
archives() { connected 3 archive --once >/dev/null && is_archived 3 "$1"; }

includes_options 3
CTL=$released must sets_up 0 3 "${place[@]}"
CTL=$released must exits_with 0 connected 3 backup
must sql 3 "INSERT INTO t.k VALUES ('after the backup')"
old_seqno=$(status 3 wsrep_last_committed) old_rows=$(rows 3)
CTL=$released must eventually archives "$old_seqno"

swap stop 1 2
swap kill 2 3
swap stop 3 1
expect "the cluster keeps its format" has_format 1 8
expect "upgrade-format works" ctl_exits 0 1 upgrade-format --yes
must sql 3 "INSERT INTO t.k VALUES ('after the upgrade')"
new_rows=$(rows 3)
expect "verify finds the nodes equal" ctl_exits 0 1 verify
expect "the archive is continued" eventually archives "$(status 3 wsrep_last_committed)"
for i in 1 2 3; do node_kill $i; done

# restored_rows FLAG POINT: restores on a new machine, and sets `found`.
restored_rows() {
    new_machine 1
    must exits_with 0 on 1 restore "${place[@]}" --datadir "$(node_dir 1)/data" --yes "$@"
    must node_start 1 --wsrep-new-cluster
    found=$(rows 1)
}
restored_rows --before $((old_seqno + 1))
expect_same "a point before the upgrade restores" "$old_rows" "$found"
restored_rows --to latest
expect_same "and the last commit, from the old release's backup" "$new_rows" "$found"
