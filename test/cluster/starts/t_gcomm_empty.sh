# A server that has lost its volume is started with the literal address gcomm://, which founds a
# cluster. While others live that look for it, it refuses, though it was told of nobody.
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 3
must keys_table 1 t.k
must sql 1 "INSERT INTO t.k VALUES ('kept')"
uuid=$(status 2 wsrep_cluster_state_uuid)
empty_address() { sed -i 's#^wsrep-cluster-address=.*#wsrep-cluster-address=gcomm://#' "$(node_dir 1)/my.cnf"; }
founds_none() {
    log_forget 1
    must node_wipe 1
    empty_address
    node_launch 1
    expect "$1: it founds no cluster" ends_within 60 1
    expect "$1: it says whose there is, and what to do" log_says 1 \
        "from this empty node: node[23] at .* list it in wsrep_cluster_address and start without --wsrep-new-cluster"
    expect "$1: and how to make another cluster" log_says 1 "For a separate cluster, set another wsrep_cluster_name"
    expect "$1: it said what it waits for" log_says 1 "This node is empty. Before bootstrapping.* listening"
}
must node_stop 1
founds_none "stopped just now"
sleep 20 # the pauses between attempts have grown to what they become
founds_none "stopped some time ago"
load_start l 2 t.k # members that are busy dial as well
must load_grows l
founds_none "beside load"
load_stop l

# safe_to_bootstrap changes nothing, and another name does.
log_forget 1
must node_wipe 1
empty_address
printf '# GALERA saved state\nversion: 2.1\nuuid:    00000000-0000-0000-0000-000000000000\nseqno:   -1\nsafe_to_bootstrap: 1\n' \
    >"$(node_dir 1)/data/grastate.dat"
server_owns "$(node_dir 1)/data/grastate.dat"
node_launch 1
expect "with safe_to_bootstrap: 1 it exits too" ends_within 60 1
node_kill 1
must node_start 1 --wsrep-cluster-name=separate
expect_different "under another name it bootstraps" "$uuid" "$(status 1 wsrep_cluster_state_uuid)"

# What the message says is the way in, and where nobody lives gcomm:// founds a cluster as ever.
log_forget 1
must node_wipe 1
must node_start 1
expect "with the addresses of the others it joins them" cluster_wait_size 3 1 2 3
expect_same "and has their data" kept "$(sql 1 "SELECT k FROM t.k WHERE k = 'kept'")"

# After the end of all those who have the data wait for each other.
for n in 1 2 3; do must node_kill $n; done
node_launch 2
must wait_until 60 log_says 2 "waiting for a primary component"
log_forget 1
must node_wipe 1
empty_address
node_launch 1
expect "beside one that waits it founds no cluster" ends_within 60 1
expect "and says who has the data" log_says 1 "from this empty node: node2 at .* has data of this cluster"
must node_kill 2

# Where nobody is up gcomm:// founds a cluster as ever; but those who have the data do not give them up for it.
log_forget 1
must node_wipe 1
empty_address
must node_start 1
expect_different "where nobody lives it founds a cluster" "$uuid" "$(status 1 wsrep_cluster_state_uuid)"
must sql 1 "CREATE DATABASE u; CREATE TABLE u.k (k VARCHAR(40) PRIMARY KEY)"
node_launch 2
expect "the first of the others waits" wait_until 60 log_says 2 "Not joining node .* would be lost.* remove grastate.dat"
node_launch 3
expect "so does the second, although they have a quorum" wait_until 60 log_says 3 "Not joining node .* would be lost"
# The way out, as the messages say.
must node_stop 1
for n in 2 3; do must node_kill $n; done
for n in 2 3; do node_launch $n; done
expect "without the founder they go on" node_wait 2
expect "both" node_wait 3
expect_same "with their data" kept "$(sql 3 "SELECT k FROM t.k WHERE k = 'kept'")"
expect_same "in their history" "$uuid" "$(status 2 wsrep_cluster_state_uuid)"
must sed -i 's#^wsrep-cluster-address=.*#wsrep-cluster-address=gcomm://127.0.0.1:'"$(node_group_port 2)"'#' "$(node_dir 1)/my.cnf"
node_launch 1
expect "nor does the founder give up what it has" wait_until 60 log_says 1 "Not joining node .* would be lost.* remove grastate.dat"
must node_kill 1
must rm "$(node_dir 1)/data/grastate.dat"
must node_start 1
expect "without grastate.dat it joins them" cluster_wait_size 3 1 2 3
expect_same "and has their data" kept "$(sql 1 "SELECT k FROM t.k WHERE k = 'kept'")"
