# shellcheck shell=bash
# At cluster format 10 this release votes like the previous one, and it replays the results that the previous one has stored.
# shellcheck source=test/cluster/lib/upgrades.sh
. "$(dirname "$0")/lib/upgrades.sh"
test_begin
must with_plugin
use_release $PREVIOUS
must cluster_prepare 3
release_launch
must sql 1 "CREATE TABLE t.twice (id INT PRIMARY KEY, k INT); INSERT INTO t.twice VALUES (1, 1), (2, 1)"
must tables_equal "1 2 3" t.twice

all_stay() { sql 2 "INSERT INTO t.k VALUES ('round $((++round))')" && tables_equal "1 2 3" t.k t.twice && cluster_has_size 2 3; }
# An error after a note, one of no known class, and one that has changed an account first.
fail_on() {
    refused 1062 "$1" "ALTER TABLE t.twice DROP IF EXISTS none, ADD UNIQUE (k)" && refused 1090 "$1" "ALTER TABLE t.twice DROP id, DROP k" &&
        refused 1396 "$1" "CREATE USER u$((++round)), root@localhost"
}

must node_stop 3
must fail_on 1
log_mark 3
must node_start 3
expect "a node of this release replays statements that have failed" all_stay
expect "  without an SST" came_back_by_ist 3

for upgraded in "3" "2 and 3"; do
    [ "$upgraded" = 3 ] || { must node_stop 2 && must node_start 2; }
    for origin in 1 3; do
        expect "with node $upgraded upgraded, statements fail on node$origin" fail_on $origin
        expect "  and all nodes stay" all_stay
    done
done

log_mark 2 3
must chmod a-w "$(node_dir 2)/data/t" "$(node_dir 3)/data/t"
must sql 1 "TRUNCATE t.twice"
expect "upgraded nodes wait for their directories" wait_until 30 eval 'log_adds 2 "It is applied again" && log_adds 3 "It is applied again"'
must chmod u+w "$(node_dir 2)/data/t" "$(node_dir 3)/data/t"
expect "  and then truncate the table too" all_stay
expect "the format is still 10" has_format 1 10
