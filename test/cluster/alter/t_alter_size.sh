# The plan of alter has the size of a table that has just been loaded, for which InnoDB's estimate is still that of the empty one.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
test_begin
must with_plugin
must cluster_start 1
must sql 1 "CREATE DATABASE \`t-1\`"
for partitions in "" "PARTITION BY HASH (id) PARTITIONS 2"; do
    must sql 1 "USE \`t-1\`; CREATE OR REPLACE TABLE fresh (id INT PRIMARY KEY, v CHAR(250) CHARSET latin1) STATS_AUTO_RECALC=0 $partitions;
        INSERT INTO fresh SELECT seq, seq FROM seq_1_to_60000"
    must ctl_exits 0 1 alter t-1.fresh "MODIFY v CHAR(251) CHARSET latin1" --method=copy --dry-run
    expect "15 MiB of rows count${partitions:+, in partitions}" ctl_said "rows, (1[4-9]|[23][0-9])\.[0-9] MiB"
done
