# One of three servers stands still when the others commit their last write-set and lose their power. Then the one that was
# behind is bootstrapped: what it has counts from there on. The others have a row in their databases whose commit their
# logs do not know of, and give it up once it is named.
. "$(dirname "$0")/lib/start.sh"
test_begin
NODE_CNF="innodb-flush-log-at-trx-commit=3"
must cluster_start_on_disks 3 700
must keys_table 1 t.k
must sql 1 "INSERT INTO t.k VALUES ('all have')"
must tables_equal "1 2 3" t.k
kill -STOP "$(node_pid 2)"
must sql 1 "INSERT INTO t.k VALUES ('two have')"
must power_cut 1 2 3

must sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' "$(node_dir 2)/data/grastate.dat"
must node_start 2 --wsrep-new-cluster
must sql 2 "INSERT INTO t.k VALUES ('instead')"
for i in 1 3; do must joins_with_discard "$i"; done
expect "the row had to be named" log_says 1 "Discarding commits, as log.discard permits"
expect "the same rows everywhere" tables_equal "1 2 3" t.k
expect_same "those of the one that was bootstrapped" "all have,instead" "$(sql 1 "SELECT GROUP_CONCAT(k ORDER BY k) FROM t.k")"
