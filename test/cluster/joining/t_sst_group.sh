# shellcheck shell=bash
# In a cluster with TLS, rsync and mariabackup travel over the replication port by default, while port 4444 is closed.
# The donor of mariabackup takes writes and DDL meanwhile.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
# shellcheck source=test/cluster/lib/sst.sh
. "$(dirname "$0")/lib/sst.sh"
must with_plugin
must tls_nodes 3
must node_start 1 --wsrep-new-cluster
must fill_table 1 96 # more than a tunnel buffers, so that a slow joiner holds the backup up
must keys_table 1 t.k t.renamed t.dropped

must node_start 2 --wsrep-sst-method=rsync
expect "rsync's joiner logs the transport" log_says 2 "SST from node1 uses the replication port.* encrypted with TLS"
expect "and the result" log_says 2 "SST from node1: .* compressed to"

must join_slowly 3 2 --wsrep-sst-method=mariabackup
copying="(t['kind'], t['method'], t['transport'], t['phase']) == ('SST', 'mariabackup', 'group', 'copying')"
expect "mariabackup's donor shows compressed progress" wait_until 30 transfer_is 2 \
    "$copying and t['peer'] == 'node3' and 0 < 2 * t['wire_bytes'] < t['done']"
must health_start 3
expect "the joiner, which takes no SQL, shows its progress in /health" wait_until 30 health_transfer_is 3 \
    "$copying and t['peer'] == 'node2' and 0 < t['done'] < t['total'] and t['seconds_left'] > 0"
expect_same "without being up" 503 "$(health_code 3 /)"
ctl_shows() { { ctl "$1" status 2>&1 || true; } | grep -qE "$2"; }
expect "and in lockstepctl status" wait_until 30 ctl_shows 3 "SST from node2: .* of about .*/s"
expect "which on another node shows the donor's side" wait_until 30 ctl_shows 1 "SST to node3: .* of about .*/s"
load_start a 2 t.k
expect "the donor takes writes" load_grows a
load_stop a
expect "and DDL" sql 2 "CREATE TABLE t.new AS SELECT 1 AS id; RENAME TABLE t.renamed TO t.moved; DROP TABLE t.dropped;
    ALTER TABLE t.k ADD COLUMN v INT DEFAULT 7"
expect "before the SST is complete" transfer_is 2 "$copying"
must space_widen 3
must node_wait 3 120
expect "the joiner has every acknowledged row" nothing_lost a 3 t.k
expect "the same rows everywhere" tables_equal "1 2 3" t.big t.k t.new t.moved
expect_silent "and not the dropped table" sql 3 "SHOW TABLES FROM t LIKE 'dropped'"
