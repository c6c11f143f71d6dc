# shellcheck shell=bash
# A cluster of the previous release, with a replica and an arbitrator, is upgraded under writes. Until its format is raised, a node
# can go back. Its archive is continued, and restores the commits of both releases.
# shellcheck source=test/cluster/lib/upgrades.sh
. "$(dirname "$0")/lib/upgrades.sh"
# shellcheck source=test/cluster/lib/backup.sh
. "$(dirname "$0")/lib/backup.sh"
# shellcheck source=test/cluster/lib/roles.sh
. "$(dirname "$0")/lib/roles.sh"
test_begin
must with_plugin
use_release $PREVIOUS
must cluster_prepare 3
must set_role 3 replica
release_launch
must arbitrator_of "$released" 4
must wait_until 60 arbitrator_counts 4 1
place=("file://$LS_WORK/archive" --archive-key-file "$LS_WORK/key")
rows() { sql "$1" "SET wsrep_sync_wait = 1; SELECT * FROM t.k ORDER BY 1" | cksum; }
archives() { connected 2 archive --once >/dev/null && is_archived 2 "$1"; }

includes_options 2
CTL=$released/lockstepctl must sets_up 0 2 "${place[@]}"
CTL=$released/lockstepctl must exits_with 0 connected 2 backup
must sql 2 "INSERT INTO t.k VALUES ('after the backup')"
old_seqno=$(status 2 wsrep_last_committed) old_rows=$(rows 2)
CTL=$released/lockstepctl must eventually archives "$old_seqno"

swap stop 1 2
changes 1
swap kill 3 1
changes 2
swap kill 1 2 "$old"
swap stop 2 1
swap stop 1 2
expect "the cluster keeps its format" has_format 1 10
expect "the old arbitrator prevents a higher one" ctl_exits 4 1 upgrade-format --yes
expect "  and is named" ctl_said arbitrator4

load_start raising 1 t.k
must load_grows raising
must node_stop 4
must arbitrator_of "$built" 4
must wait_until 60 arbitrator_counts 4 1
expect "upgrade-format works under writes" eventually ctl_exits 0 1 upgrade-format --yes
for i in 1 2 3; do expect "node$i has format 11" wait_until 10 has_format "$i" 11; done
must load_grows raising
load_stop raising
for i in 1 2 3; do expect "node$i has every acknowledged row" nothing_lost raising "$i" t.k; done
expect "node3 is still a replica" role_is 3 replica
new_rows=$(rows 2)
expect "verify finds the nodes equal" ctl_exits 0 1 verify
expect "the archive is continued" eventually archives "$(status 2 wsrep_last_committed)"
for i in 1 2 3 4; do node_kill $i; done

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
