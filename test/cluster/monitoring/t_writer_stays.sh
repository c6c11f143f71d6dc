# Behind HAProxy the application keeps a writer: during DDL that ends last on the writer, a large transaction, and a dump's lock.
# shellcheck shell=bash source=test/cluster/lib/keeps_writer.sh
. "$(dirname "$0")/lib/keeps_writer.sh"
test_begin
must gcc -shared -fPIC -o "$LS_WORK/hold_ddl.so" "$LS_ROOT/test/cluster/shims/hold_ddl.c"
NODE_PRELOAD=$LS_WORK/hold_ddl.so
proxied_cluster

say "  DDL ends last on the writer"
echo l.frm >"$(node_dir 1)/data/hold_ddl"
through 3306 -e "ALTER TABLE t.l FORCE, ALGORITHM=COPY" &
migration=$!
must wait_until 20 shows 1 lockstep_long_ddl ALTER
expect "the other nodes commit meanwhile" commits 2 100
must wait_until 20 shows 1 lockstep_apply_wait "for ([7-9]|[0-9]{2}) s, and other nodes have finished it"
expect "the node stays the writer" wait_until 3 health_is 1 /writer 200
expect "and up" health_is 1 / 200
rm "$(node_dir 1)/data/hold_ddl"
expect "the client gets its OK" wait $migration

say "  a large transaction on the writer"
must make_writer 1
must hold 2 3
must sql 1 "UPDATE t.big SET n = n + 1"
expect "the writer's other clients go on" commits 1 300
for i in 2 3; do
    expect "node$i fails its read check" wait_until 20 health_is $i /replica 503
    expect "and lets its readers finish" health_is $i "/replica?drain=404" 404
done
reads_on_writer() { [ "$(through 3307 -e "SELECT @@wsrep_node_name")" = node1 ]; }
expect "reads go to the writer" wait_until 10 reads_on_writer
expect_same "and see that transaction" "node1 1" "$(through 3307 -e "SELECT @@wsrep_node_name, MIN(n) FROM t.big" | xargs)"

say "  a dump on the writer"
must release 3
must tables_equal "1 3" t.k
session_open dump 1
must session dump "LOCK TABLES t.l READ"
must sql 3 "INSERT INTO t.l VALUES ('beat')"
expect "the node that can commit becomes the writer" wait_until 20 uses 3
expect "the former writer's clients are sent there" wait_until 10 health_is 1 "/writer?drain=404" 503
session_close dump
must release 2
for i in 1 2; do expect "node$i serves reads again" wait_until 20 health_is $i /replica 200; done
expect "all nodes have the same rows" tables_equal "1 2 3" t.k t.l t.big
