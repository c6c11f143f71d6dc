# shellcheck shell=bash
# The files that a node keeps during an SST of its own choice are its whole database, or it takes the IST. They survive what
# an operator tries when that node is the last one. The cluster survives the donor.
SST=mariabackup
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/ctl.sh
. "$(dirname "$0")/ctl.sh"
test_begin
must with_plugin
must cluster_start 3
must sql 1 "CREATE DATABASE t; CREATE TABLE t.n (id INT PRIMARY KEY, n INT); INSERT INTO t.n SELECT seq, 0 FROM t.seq_1_to_10"
data=$(node_dir 3)/data
NODE_OPTIONS="rejoin.apply_rate=1;rejoin.copy_rate=100M" node_configure 3

miss() {
    must node_stop 3
    yes "UPDATE t.n SET n = n + 1;" | head -n 1000 | client 1
    log_mark 3
}
recover() { ctl_exits "$1" 3 recover --yes --force --datadir="$data" --start-command=; }

votes() { status 1 lockstep_members | grep -qE "node3: [A-Za-z]+, weight 1(\$|;)"; }

say "the donor dies"
miss
node_launch 3 --wsrep-sst-donor=node2
must wait_until 60 log_adds 3 "Selected .* as donor"
mapfile -t script < <(pgrep -s "$(node_pid 3)" -f wsrep_sst_mariabackup)
must kill -STOP "${script[@]}"
expect "the joiner gets its vote" wait_until 30 votes
node_kill 2
expect "the cluster goes on" wait_until 30 sql 1 "UPDATE t.n SET n = 100"
must node_start 2
node_kill 3
log_mark 3
must node_start 3
expect "the joiner returns by IST" came_back_by_ist 3

say "a system tablespace with another name"
miss
must mv "$data/ibdata1" "$data/system1"
must node_start 3 --innodb-data-file-path=system1:12M:autoextend
expect "it says why" log_adds 3 "Rejoining by IST: .*names of their own"
expect "it takes no SST" came_back_by_ist 3
expect "it has the same rows" tables_equal "1 2 3" t.n

say "the SST fails, and the other nodes are lost"
must sql 2 "SET GLOBAL wsrep_sst_auth = 'nobody:wrong'"
miss
must mv "$data/system1" "$data/ibdata1"
node_launch 3 --wsrep-sst-donor=node2 --innodb-data-file-path=ibdata1:12M:autoextend
expect "the joiner ends" ends_within 120 3
expect "its script has deleted the database" test ! -e "$data/t"
for i in 3 2 1; do node_kill "$i"; done
log_forget 3
expect "recover refuses" recover 4
expect "and says what to do" ctl_said "former data are kept. Start the server normally"
must sed -i 's/safe_to_bootstrap: 0/safe_to_bootstrap: 1/' "$data/grastate.dat"
node_launch 3
expect "a start puts them back, even with safe_to_bootstrap" wait_until 60 log_says 3 "The data from before it are back in place"
must wait_until 60 log_says 3 "waiting for a primary component"
must node_stop 3
expect "recover then marks the node" recover 0
must node_start 3 --wsrep-new-cluster
expect_same "it has every commit" 21000 "$(sql 3 "SELECT SUM(n) FROM t.n")"
