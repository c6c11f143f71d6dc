# shellcheck shell=bash
# A returning node takes an SST where that is clearly faster than the IST, and rejoin.method forces either. If an SST of its
# own choice fails, it comes back by IST. A low rejoin.apply_rate makes a gap of some seconds a long one.
SST=mariabackup
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
profile_without binlog "a node with a binary log never chooses an SST"
profile_without schema "nor does one with an event"
test_begin
must cluster_start 3
must sql 1 "CREATE DATABASE t; CREATE TABLE t.n (id INT PRIMARY KEY, n INT); INSERT INTO t.n SELECT seq, 0 FROM t.seq_1_to_10"
data=$(node_dir 3)/data
usual=$NODE_OPTIONS
slow="rejoin.apply_rate=1;rejoin.copy_rate=100M"

# miss OPTIONS: node3 stops, lacks 1,200 commits, and has these options for its next start.
miss() {
    must node_stop 3
    seq 1200 | sed 's/.*/UPDATE t.n SET n = n + & WHERE id = 1 + & % 10;/' | client 1
    must wait_until 60 node_is_synced 1
    must wait_until 60 node_is_synced 2
    NODE_OPTIONS="$usual;$1" node_configure 3
    log_mark 3
}

is_back_by_ist() {
    expect "it says why" log_adds 3 "Rejoining by IST: $1"
    expect "it takes no SST" came_back_by_ist 3
    expect "it has the same rows" tables_equal "1 2 3" t.n
}

is_back_by_sst() {
    expect "it says why" log_adds 3 "Rejoining by SST: $1"
    expect "it has received one" log_adds 3 "SST received:"
    expect "it has the same rows" tables_equal "1 2 3" t.n
    expect "its former files are gone" test ! -e "$data/.lockstep-kept.sst"
}

say "a small gap"
miss ""
must node_start 3
is_back_by_ist "an SST would not be clearly faster.*IST about 0 s"

say "a long gap"
miss "$slow"
must node_start 3
is_back_by_sst "that is clearly faster.*IST about [0-9]{4} s .*SST about [0-9]{2} s"

say "a long gap with rejoin.method=ist"
miss "$slow;rejoin.method=ist"
must node_start 3
is_back_by_ist "rejoin.method is ist"

say "a long gap with a method that blocks the donor"
miss "$slow"
must node_start 3 --wsrep-sst-method=rsync
is_back_by_ist ".*blocks the donor"

say "a small gap with rejoin.method=sst"
miss "rejoin.method=sst"
must node_start 3
is_back_by_sst "rejoin.method is sst"

say "a long gap, and a donor whose mariabackup cannot log in"
must sql 2 "SET GLOBAL wsrep_sst_auth = 'nobody:wrong'"
miss "$slow"
node_launch 3 --wsrep-sst-donor=node2
expect "the joiner ends" ends_within 120 3
expect "its script has deleted the database" test ! -e "$data/t"
node_kill 3
log_forget 3
log_mark 3
must wait_until 60 node_is_synced 2
must node_start 3 --wsrep-sst-donor=node2
expect "the next start puts it back" log_adds 3 "The data from before it are back in place"
is_back_by_ist "the last start chose an SST"

say "a long gap, and only the donor would be left"
miss "$slow"
must node_stop 2
must node_start 3
expect "it takes no SST" came_back_by_ist 3
expect "it says why" log_adds 3 "Rejoining by IST: an SST would leave no other node Synced"
expect "it has the same rows" tables_equal "1 3" t.n
