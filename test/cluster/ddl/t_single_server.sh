# One session gets from a cluster what it gets from a single server, for fixed seeds and some of MariaDB's own tests.
# test/sqlgen/single/README.md describes the comparison, and how to replay a difference.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
expect "the reader and the verdicts are right, and the manual lists the permitted differences" \
    env PYTHONPATH="$LS_ROOT/test" /usr/bin/python3 -m unittest sqlgen.single.test_parts
expect "there is no fault" "$LS_ROOT/test/sqlgen/compare" --provider "$PROVIDER" --cut 120 --timeout 120 --out "${LS_LOGS:-$LS_WORK}/compare" \
    --seeds 2,4,8,12 --files main.alter_table_errors innodb.instant_alter_index_rename versioning.replace roles.create_and_grant_role \
    gcol.gcol_memory sql_sequence.next compat/oracle.vcol
expect "nor with cluster.transparent, at the default step of ids" "$LS_ROOT/test/sqlgen/compare" --provider "$PROVIDER" --cut 120 --timeout 120 \
    --out "${LS_LOGS:-$LS_WORK}/transparent" --transparent --seeds 2 --files main.auto_increment main.insert_update
