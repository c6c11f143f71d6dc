# An SST by the scripts' own connection, and then an IST, show their progress in both nodes' logs and in the status.
SST=rsync
. "$(dirname "$0")/lib.sh"
profile_without tls "with TLS an SST does not take the scripts' own connection"
test_begin
. "$(dirname "$0")/lib/sst.sh"
must with_plugin
must spaces_make 2
must cluster_prepare 2
must node_start 1 --wsrep-new-cluster
must fill_table 1 16
must health_start 1
expect_silent "without a transfer there is no progress" status 1 lockstep_transfer_table

must space_narrow 2 4mbit
node_launch 2
expect "the donor's status has the joiner's progress" wait_until 60 transfer_is 1 \
    "(t['kind'], t['role'], t['peer'], t['method'], t['transport']) == ('SST', 'donor', 'node2', 'rsync', 'script') and
     0 < t['done'] < t['total'] and t['rate'] > 0 and t['seconds_left'] > 0"
amounts='[1-9].* of about .*%.*/s.* left'
health_shows() { health_get "$1" /health | grep -qE "$2"; }
expect "so has its /health" wait_until 30 health_shows 1 "SST to node2: $amounts"
expect "the donor logs it" wait_until 60 log_says 1 "SST to node2: $amounts"
expect "the joiner logs it" wait_until 60 log_says 2 "SST from node1: $amounts"
must space_widen 2
must node_wait 2
for i in 1 2; do expect_silent "afterwards node$i shows none" status $i lockstep_transfer_table; done

must node_stop 2
must sql 1 "CREATE TABLE t.more LIKE t.big"
seq 4000 | sed 's/.*/INSERT INTO t.more SELECT * FROM t.big WHERE id = &;/' | client 1
must space_narrow 2 2mbit
node_launch 2
counts='[1-9][0-9]* of [0-9]+ write-sets .* write-sets/s.* left'
expect "the joiner logs the IST" wait_until 60 log_says 2 "Receiving IST\.\.\. .* complete\. IST: $counts"
must health_start 2
expect "its /health shows it" wait_until 30 health_transfer_is 2 "t['kind'] == 'IST' and 0 < t['done'] < t['total'] and t['rate'] > 0"
expect "the leader logs it" wait_until 60 log_says 1 "IST to node2: $counts"
must space_widen 2
must node_wait 2
expect "the same rows" tables_equal "1 2" t.big t.more
