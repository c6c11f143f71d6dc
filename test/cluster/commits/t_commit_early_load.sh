# Power cuts under early commits, at once and one after another, lose no acknowledged row. It counts the origin's SSTs in
# EARLY_CUTS rounds.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/early.sh"
profile_without binlog "nothing is visible early with it"
NODE_CNF="innodb-flush-log-at-trx-commit=1"
test_begin
must early_prepare
must cluster_start_on_disks 3 700
must keys_table 1 t.k

ssts=0
for round in $(seq "${EARLY_CUTS:-3}"); do
    must wait_until 60 commits_early
    for i in 1 2 3; do load_start "r$round$i" 1 t.k; done
    for i in 1 2 3; do must load_grows "r$round$i"; done
    log_mark 1
    case $((round % 4)) in
    2) for i in 3 2 1; do must power_cut "$i"; done ;;
    3) for i in 1 2 3; do must power_cut "$i"; done ;;
    *) must power_cut 1 2 3 ;;
    esac
    for i in 1 2 3; do load_stop "r$round$i"; done
    for i in 1 2 3; do node_launch "$i"; done
    for i in 1 2 3; do must node_wait "$i" 90; done
    came_back_by_ist 1 || ssts=$((ssts + 1))
    for i in 1 2 3; do expect "round $round loses no acknowledged row" nothing_lost "r$round$i" 2 t.k; done
    expect "and leaves the nodes equal" tables_equal "1 2 3" t.k
    say "    the origin has needed $ssts SSTs in $round power cuts"
done
