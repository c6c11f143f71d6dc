# On slow disks at innodb_flush_log_at_trx_commit=1, the other nodes nearly always have a row when its client gets the OK, as with Galera.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
profile_without binlog "InnoDB's sync comes before the commit with it"
profile_without slow_syncs "the test slows them itself"
NODE_CNF="innodb-flush-log-at-trx-commit=1"
test_begin
must gcc -D_GNU_SOURCE -shared -fPIC -o "$LS_WORK/sync_delay.so" "$LS_ROOT/test/bench/sync_delay.c"
NODE_PRELOAD=$LS_WORK/sync_delay.so
export LS_SYNC_DELAY_US=${LS_SYNC_DELAY_US:-15000}
must cluster_start 3
must keys_table 1 t.k
must sql 1 "INSERT INTO t.k VALUES ('first')"
must tables_equal "1 2 3" t.k

read -r missing ms < <("$LS_ROOT/test/cluster/commits/read_after_write.py" 600 "$LS_WORK"/n[123]/sock)
expect "at most 3 % of 600 rows are missing: $missing, at $ms ms for an insert" test "$missing" -le 18
