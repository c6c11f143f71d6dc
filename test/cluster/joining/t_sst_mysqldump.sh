# A full state transfer by mysqldump that fails (here nobody has given it an account): the joiner says so
# and ends, the donor serves on.
. "$(dirname "$0")/lib.sh"
SST=mysqldump
profile_without tls "a donor with TLS refuses this method"
test_begin
must cluster_start 1
must keys_table 1 t.k
NODES=2
must node_prepare 2
node_launch 2
expect "the donor says that it failed" wait_until 60 log_says 1 "State transfer to .* failed"
expect "the joiner ends" ends_within 60 2
expect "with the reason" log_says 2 "Will never receive state. Need to abort"
expect "the donor is synced" wait_until 30 node_is_synced 1
expect "and takes writes" sql 1 "INSERT INTO t.k VALUES ('here')"

# With an account it succeeds, while the donor's own clients write: what they commit is in the copy or comes after it.
for n in 1 2; do
    node_kill $n
    NODE_CNF="wsrep-sst-auth=app:${MYSQL_PWD:-}
wsrep-sst-receive-address=127.0.0.1:$(node_port $n)" must node_wipe $n
done
must node_start 1 --wsrep-new-cluster
must keys_table 1 t.k
must sql 1 "CREATE TABLE t.a (i INT PRIMARY KEY AUTO_INCREMENT, c CHAR(200)) ENGINE=InnoDB;
    INSERT INTO t.a (c) SELECT REPEAT('x', 200) FROM t.seq_1_to_100000"
load_start l 1 t.k
must load_grows l
log_forget 2
node_launch 2
expect "a joiner takes the dump" node_wait 2 120
expect "the donor's clients go on" load_grows l
load_stop l
expect "nothing is missing" nothing_lost l 2 t.k
expect "the same rows on both" tables_equal "1 2" t.k t.a
