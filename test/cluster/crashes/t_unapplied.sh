# shellcheck shell=bash
# After a crash the last commits are only in the write-set log. Whatever was done to grastate.dat, a start applies them,
# or refuses and names them; only log.discard loses them.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
NODES=2
must node_prepare 1
must node_prepare 2
must node_start 1 --wsrep-new-cluster
must keys_table 1 t.k
uuid=$(status 1 wsrep_cluster_state_uuid)
data=$(node_dir 1)/data
state=$data/grastate.dat
options=$(sed -n 's/^wsrep-provider-options="\(.*\)"$/\1/p' "$(node_dir 1)/my.cnf")

# The database as it was before 20 commits, beside the log of after them: what a crash leaves, without its timing.
must node_stop 1
must cp -a "$data" "$LS_WORK/crashed"
first=$(($(sed -n 's/^seqno: *//p' "$state") + 1))
must node_start 1 --wsrep-new-cluster
for i in $(seq 20); do echo "INSERT INTO t.k VALUES ('row-$i-');"; done | client 1
last=$(status 1 wsrep_last_committed)
node_kill 1
must cp -a "$data"/lockstep-*.sst "$state" "$LS_WORK/crashed/"
crashed() {
    node_kill 1
    rm -rf "$data" "$(node_dir 1)/started" && cp -a "$LS_WORK/crashed" "$data"
    log_forget 1
}
rows() { sql 1 "SELECT COUNT(*) FROM t.k"; }
files() { (cd "$data" && { ls lockstep-[0-9]*.sst; cat grastate.dat lockstep-identity.sst 2>/dev/null; } | cksum); }
# refuses DESCRIPTION REGEX ARG...
refuses() {
    local what=$1 regex=$2 before
    shift 2
    before=$(files)
    rm -f "$(node_dir 1)/started"
    log_forget 1
    node_launch 1 "$@"
    expect "$what: the server exits" ends_within 30 1
    expect "$what: an error says why" log_says 1 "\[ERROR\].*$regex"
    expect_same "$what: grastate.dat and the identity are unchanged, the log is there" "$before" "$(files)"
    node_kill 1
    rm -f "$(node_dir 1)/started"
}
lost="commits of seqnos $first to $last of cluster $uuid.*would be lost.*log.discard=$uuid:$last"

crashed
printf 'uuid: %s\nseqno: -1\nsafe_to_boostrap: 1\n' "$uuid" >"$state"
refuses "a misspelt key" "'safe_to_boostrap', did you mean 'safe_to_bootstrap'" --wsrep-new-cluster
printf 'uuid: 00000000-0000-0000-0000-000000000000\nseqno: -1\nsafe_to_bootstrap: 1\n' >"$state"
refuses "a zero UUID" "$lost" --wsrep-new-cluster
refuses "log.discard for another seqno" "$lost" --wsrep-new-cluster \
    --wsrep-provider-options="$options;log.discard=$uuid:$((last - 1))"
printf '\xEF\xBB\xBFUUID = %s\r\nseqno: -1\r\nsafe_to_bootstrap=1\r\n' "$uuid" >"$state"
must node_start 1 --wsrep-new-cluster
expect_same "with the UUID, as an editor saves it, nothing is lost" 20 "$(rows)"

for file in grastate.dat lockstep-identity.sst; do
    crashed
    must rm "$data/$file"
    must node_start 1 --wsrep-new-cluster
    expect_same "without $file nothing is lost" "20 $uuid" "$(rows) $(status 1 wsrep_cluster_state_uuid)"
done

crashed
segment=$(grep -l row-15- "$data"/lockstep-[0-9]*.sst)
printf X | dd of="$segment" bs=1 seek="$(grep -abo row-15- "$segment" | head -n 1 | cut -d: -f1)" conv=notrunc status=none
must node_start 1 --wsrep-new-cluster
expect_same "of a corrupt log, the commits before the damage are kept" 14 "$(rows)"

crashed
must rm "$state"
must node_start 1 --wsrep-new-cluster --wsrep-provider-options="$options;log.discard=$uuid:$last"
expect_same "log.discard discards them" 0 "$(rows)"
expect "with a warning" log_says 1 "Discarding commits.*seqnos $first to $last.*They are lost"

crashed
must rm "$state"
must node_start 2 --wsrep-new-cluster
refuses "a joiner of another cluster" "Not joining.*$lost"
rm -f "$(node_dir 1)/started"
log_forget 1
node_launch 1
must wait_until 30 log_says 1 "recovering the position from the storage engine"
node_kill 1
refuses_again() { rm -f "$(node_dir 1)/started" && log_forget 1 && node_launch 1 && ends_within 30 1 && log_says 1 "Not joining.*$lost"; }
expect "also after a kill in the middle of that check" refuses_again
node_kill 1
rm -f "$(node_dir 1)/started"
must node_start 1 --wsrep-provider-options="$options;log.discard=$uuid:$last"
expect "with log.discard it joins" cluster_wait_size 2 1 2
expect "and names what is lost" log_says 1 "Discarding commits.*seqnos $first to $last.*They are lost"

must node_stop 1
crashed
printf 'uuid: 00000000-0000-0000-0000-000000000000\nseqno: -1\n' >"$state"
log_mark 1
node_launch 1
expect "with a zero UUID a member keeps its log" wait_until 60 log_adds 1 "Not joining node .* it is in another cluster"
node_kill 1
rm -f "$(node_dir 1)/started"
end=$(sed -n "s/.*this node's data ($uuid, up to seqno \([0-9]*\)).*/\1/p" "$(node_log 1)" | tail -n 1)
must node_start 1 --wsrep-provider-options="$options;log.discard=$uuid:$end"
expect "a joiner with a zero UUID names what is lost" log_says 1 "commits of seqnos [0-9]+ to $last of cluster $uuid.*They are lost"

must keys_table 2 t.k
must sql 1 "INSERT INTO t.k VALUES ('the cluster has it')"
must node_stop 1
must rm "$state" "$(node_dir 1)/started"
must node_start 1
expect_same "a joiner whose commits the cluster has needs no override" 1 "$(rows)"
expect_silent "and its former log is deleted" find "$data" -name '*.held'
