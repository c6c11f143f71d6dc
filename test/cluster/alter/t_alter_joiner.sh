# shellcheck shell=bash
# An SST that is requested during a schema change waits for its end, on a donor that only applies the change. That donor's
# log is encrypted and its freed memory overwritten, so a record's payload is gone as soon as the record is queued.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/ctl.sh"
. "$(dirname "$0")/alter.sh"
test_begin
must install -m 600 <(echo "1;$(openssl rand -hex 32)") "$LS_WORK/keys"
must server_owns "$LS_WORK/keys"
NODE_OPTIONS="log.key_file=$LS_WORK/keys"
must cluster_prepare 3
must node_start 1 --wsrep-new-cluster
GLIBC_TUNABLES=glibc.malloc.tcache_count=0:glibc.malloc.perturb=165 must node_start 2
must cluster_wait_size 2 1 2
must rows_table a 100

must alter_until 'ddl.change.*made,' 1 1 t.a "ADD INDEX by_n (n)" --method online --connect-timeout=600s
log_mark 2
must node_launch 3 --wsrep-sst-donor=node2
expect "the donor holds the SST back" wait_until 60 log_adds 2 "The SST waits for the end of the schema change"
must alter_signal CONT
expect "the change ends" alter_ends 0
must node_wait 3
expect "the joiner has the new index" defined 3 t.a by_n
expect "and the rows" tables_equal "1 2 3" t.a
