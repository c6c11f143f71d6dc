# All servers were killed, the first one a moment before the others, and the logs of those are spoiled. A person has the cluster
# go on from the first one, which is behind them. They come back when it has written as much as they have: the numbers fit, the
# rows do not, and they take a copy once their commits are named.
. "$(dirname "$0")/lib.sh"
test_begin
NODE_CNF="innodb-flush-log-at-trx-commit=3"
must cluster_start 3
must keys_table 1 t.k
must sql 1 "INSERT INTO t.k VALUES ('all have')"
must tables_equal "1 2 3" t.k
must node_kill 1
must cluster_wait_size 2 2 3
for i in $(seq 30); do must sql 2 "INSERT INTO t.k VALUES ('given up $i')"; done
must tables_equal "2 3" t.k
at=$(status 2 wsrep_last_committed)
for i in 2 3; do node_kill $i; done
for i in 2 3; do
    for segment in "$(node_dir "$i")"/data/lockstep-[0-9]*.sst; do
        dd if=/dev/urandom of="$segment" bs=4096 seek=1 count=4 conv=notrunc status=none
    done
done
sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' "$(node_dir 1)/data/grastate.dat"
must node_start 1 --wsrep-new-cluster
level() { [ "$(status 1 wsrep_last_committed)" = "$at" ]; }
until level; do must sql 1 "INSERT INTO t.k VALUES (UUID())"; done
for i in 2 3; do
    log_forget "$i"
    node_launch "$i"
done
for i in 2 3; do
    expect "node$i keeps what only it has" ends_within 60 "$i"
    discard=$(grep -o 'log.discard=[0-9a-f:-]*' "$(node_log "$i")" | tail -n 1)
    must sed -i "s#gcache.size=#$discard;&#" "$(node_dir "$i")/my.cnf"
    must node_start "$i"
done
expect "all are together" cluster_wait_size 3 1 2 3
expect "the same rows everywhere" tables_equal "1 2 3" t.k
expect "they say why they took a copy" log_says 2 "bootstrapped since this node was in it"
