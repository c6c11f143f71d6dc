# A site goes down: all servers are stopped at the same moment, and one of them never comes back. The others are a
# majority of what was there, also when it is the one that stopped last.
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 3
must keys_table 1 t.load
load_start a 2 t.load
must wait_until 10 load_grows a
load_stop a
for i in 1 2 3; do node_stop $i & stops[i]=$!; done
for i in 1 2 3; do expect "node$i stops in order" wait "${stops[i]}"; done
lost=1
for i in 2 3; do log_says $i 'left as the last member' && lost=$i; done
others=$(echo 1 2 3 | tr -d "$lost")
must node_wipe "$lost"
for i in $others; do node_launch "$i"; done
for i in $others; do expect "node$i is up without node$lost" node_wait "$i" 60; done
expect "they take writes" sql "$i" "INSERT INTO t.load VALUES ('x')"
expect "nothing is lost" nothing_lost a "$i" t.load
must node_start "$lost"
expect "the third one is back, on a new disk" tables_equal "1 2 3" t.load
