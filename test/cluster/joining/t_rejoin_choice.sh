# shellcheck shell=bash
# A returning node takes the IST, and says when an SST would be much faster. rejoin.method=sst gets that SST, and if it fails, the
# node comes back by IST. A low rejoin.apply_rate makes a gap of some seconds a long one.
SST=mariabackup
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
profile_without binlog "a node with a binary log cannot keep its files during an SST"
test_begin
must with_plugin
must spaces_make 3
must cluster_start 3
must sql 1 "CREATE DATABASE t; CREATE TABLE t.n (id INT PRIMARY KEY, n INT, b BLOB); INSERT INTO t.n SELECT seq, 0, '' FROM t.seq_1_to_10"
data=$(node_dir 3)/data
usual=$NODE_OPTIONS
slow="rejoin.apply_rate=1;rejoin.copy_rate=100M"

# miss OPTIONS: node3 stops, lacks 600 commits of 8 KB, and has these options for its next start.
miss() {
    must node_stop 3
    seq 600 | sed 's/.*/UPDATE t.n SET n = n + &, b = REPEAT(MD5(&), 125) WHERE id = 1 + & % 10;/' | client 1
    must wait_until 60 node_is_synced 1
    must wait_until 60 node_is_synced 2
    NODE_OPTIONS="$usual;$1" node_configure 3
    log_mark 3
}

is_back_by_ist() {
    expect "it takes no SST" came_back_by_ist 3
    expect "it has the same rows" tables_equal "1 2 3" t.n
}

say "a small gap, and a long one with rejoin.method=ist"
for options in "" "$slow;rejoin.method=ist"; do
    miss "$options"
    must node_start 3
    is_back_by_ist
    expect "it advises nothing" eval "! log_adds 3 'an SST would be much faster'"
done

say "a long gap over a slow link"
miss "$slow"
must space_narrow 3 1mbit
node_launch 3
expect "the log advises an SST" wait_until 60 log_adds 3 \
    "an SST would be much faster. Estimates: IST about [0-9]{4,} s .*restart this server once with rejoin.method=sst"
advises() { ctl 1 status 2>&1 | tr -s ' \n' ' ' | grep -q "A restart of this node with rejoin.method=sst would be much faster"; }
expect "so does status on another node" wait_until 60 advises
expect "it takes no SST by itself" came_back_by_ist 3

say "the advice, followed during the IST"
must node_stop 3
must space_widen 3
NODE_OPTIONS="$usual;$slow;rejoin.method=sst" node_configure 3
log_mark 3
must node_start 3
expect "it says why" log_adds 3 "Rejoining by SST: rejoin.method is sst"
expect "it has received one" log_adds 3 "SST received:"
expect "it has the same rows" tables_equal "1 2 3" t.n
expect "its former files are gone" test ! -e "$data/.lockstep-kept.sst"

say "a donor whose mariabackup cannot log in"
must sql 2 "SET GLOBAL wsrep_sst_auth = 'nobody:wrong'"
miss "rejoin.method=sst"
node_launch 3 --wsrep-sst-donor=node2
expect "the joiner ends" ends_within 120 3
expect "its script has deleted the database" test ! -e "$data/t"
node_kill 3
log_forget 3
log_mark 3
must wait_until 60 node_is_synced 2
must node_start 3 --wsrep-sst-donor=node2
expect "the next start puts it back" log_adds 3 "The data from before it are back in place"
expect "it says why" log_adds 3 "Rejoining by IST: the SST of the last start was not completed"
is_back_by_ist
