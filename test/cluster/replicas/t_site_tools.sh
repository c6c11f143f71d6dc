# shellcheck shell=bash
# The archive, the scrub and a preferred writer over a switchover; the archive and a restore after a takeover.
FIRST=1 STANDBY=2
. "$(dirname "$0")/replicas/site.sh"
. "$(dirname "$0")/lib/backup.sh"
. "$(dirname "$0")/lib/scrub.sh"
test_begin
must sites_prepare
must sites_launch
must backs_up 0 1
must ctl_exits 0 1 switchover node1
scrub_start 2 --interval=2s --duty=50
must write 1 before 3
must archive_all 1

must ctl_exits 0 1 switchover --site b --yes
must write 2 after 3
expect "the archive continues in the new site" archive_all 2
expect "and in the old one" archive_all 1
expect "in one timeline" test ! -e "$LS_WORK/archive/log/2"
expect "the scrub runs where the votes are, and covers the old site" eventually status_has "s.get('result') == 'equal' and s['nodes'] == 2"
expect "status is healthy, although the preferred writer is a replica" eventually ctl_exits 0 2 status
must scrub_stop 2
must ctl_exits 0 1 switchover --site default --yes
must tables_equal "1 2" t.k

node_kill 2
must write 1 lost 3
must archive_all 1
node_kill 1
must exits_with 0 ctl_recover 2 --yes --start-command=
must node_start 2 --wsrep-new-cluster
must write 2 new 10
expect "after a takeover the archiver does not continue the other site's log" exits_with 1 on 2 archive "$LS_WORK/archive" --once
expect "and asks for a backup" ctl_said "there is a fork.*take a new backup"
must backs_up 0 2
must write 2 later 3
expect "from which it goes on" archive_all 2
must restores_to 0 1 --to latest
must node_start 1 --wsrep-new-cluster
expect_same "a restore gives the new site's rows" "$(keys_on 2)" "$(keys_on 1)"
