# shellcheck shell=bash
# The files that a node keeps during an SST by rejoin.method are its whole database, or it keeps none. They survive what
# an operator tries when that node is the last one. The cluster survives the donor.
SST=mariabackup
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
profile_without binlog "a node with a binary log cannot keep its files during an SST"
test_begin
must with_plugin
must cluster_start 3
must sql 1 "CREATE DATABASE t; CREATE TABLE t.n (id INT PRIMARY KEY, n INT); INSERT INTO t.n SELECT seq, 0 FROM t.seq_1_to_10"
data=$(node_dir 3)/data
NODE_OPTIONS="rejoin.method=sst" node_configure 3

miss() {
    must node_stop 3
    yes "UPDATE t.n SET n = n + 1;" | head -n 1000 | client 1
    log_mark 3
}
recover() { exits_with "$1" ctl_recover 3 --yes --force --start-command=; }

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
expect "no server can reach the kept files" test ! -e "$data/ibdata1" -a ! -e "$data/t"
node_kill 3
log_mark 3
must node_start 3
expect "the joiner returns by IST" came_back_by_ist 3

say "the script outlives its server, in the middle of moving the copy into place"
miss
node_launch 3 --wsrep-sst-donor=node2
must wait_until 60 log_adds 3 "Proceeding with SST"
session=$(node_pid 3)
must pkill -STOP -s "$session"
must kill -KILL "$session"
must ends_within 30 3
must mkdir "$data/moved"
must cp "$(node_dir 1)/data/ibdata1" "$data/"
server_owns "$data"
# Its server aborts on a provider with a sanitizer, and would leave a core file.
galera_recovery_fails() { ! (cd "$data" && ulimit -c 0 && as_server galera_recovery --defaults-file="$(node_dir 3)/my.cnf" &>/dev/null); }
expect "galera_recovery cannot open such files" galera_recovery_fails
log_forget 3
log_mark 3
node_launch 3
expect "the next start waits" wait_until 60 log_adds 3 "The script of the last SST is still running"
expect "and leaves the files alone" test -e "$data/moved" -a ! -e "$data/t"
server_end_session "$session"
expect "then it returns" wait_until 120 node_is_synced 3
expect "by IST" came_back_by_ist 3
expect "with the same rows" tables_equal "1 3" t.n
expect "and has set the other files aside" test -e "$data/#sql-lockstep-former-1.sst/moved" -a ! -e "$data/moved"
expect "where they do not disturb a dump" mariadb-dump --no-defaults --user=root --socket="$(node_dir 3)/sock" --all-databases \
    --result-file="$LS_WORK/dump.sql"
must wait_until 120 node_is_synced 2

say "a cpat of the operator's"
miss
printf '[sst]\ncpat=.*[.]sst$\n' >>"$(node_dir 3)/my.cnf" # the script receives the copy in .sst
must node_start 3
expect "it says why" log_adds 3 "If it fails, this node needs another one: .*cpat is set"
must wait_until 60 node_is_synced 2
must sed -i '/^cpat=/d' "$(node_dir 3)/my.cnf"

say "the SST fails, and the other nodes are lost"
must sql 2 "SET GLOBAL wsrep_sst_auth = 'nobody:wrong'"
miss
node_launch 3 --wsrep-sst-donor=node2
must wait_until 60 log_adds 3 "Rejoining by SST"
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
expect_same "it has every commit" 31000 "$(sql 3 "SELECT SUM(n) FROM t.n")"
