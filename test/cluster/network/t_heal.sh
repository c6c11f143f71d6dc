# After a partition the nodes do not wait for their old connections: here a firewall drops the packets of those for
# ever, as one does that has lost its state, and lets new connections through.
. "$(dirname "$0")/lib.sh"
test_begin
NODE_OPTIONS="evs.suspect_timeout=PT2S;evs.inactive_timeout=PT4S;"
must spaces_make 4
must cluster_start 4
must keys_table 1 t.k

# drop_connections NODE: nothing arrives any more on the connections that it has now.
drop_connections() {
    local here there count=0
    while read -r _ _ here there; do
        space_filter "$1" ip saddr "${there%:*}" tcp sport "${there##*:}" tcp dport "${here##*:}" drop || return 1
        count=$((count + 1))
    done < <(nsenter "--net=/run/netns/${LS_SPACE[$1]}" ss -Htn state established)
    [ "$count" -ge 3 ]
}
no_connection_timed_out() { ! log_adds "$1" 'is closed: .*timed out'; }

log_mark 1 2 3 4
must spaces_split 3 4
for i in 1 2 3 4; do must drop_connections "$i"; done
for i in 1 2 3 4; do expect "node$i has lost quorum" wait_until 20 not_primary "$i"; done
must spaces_join
expect "all four are together again" cluster_wait_size 4 1 2 3 4
for i in 1 2 3 4; do
    must node_wait "$i"
    expect "node$i takes writes" sql "$i" "INSERT INTO t.k VALUES ('$i')"
    expect "and has not waited for TCP to give a connection up" no_connection_timed_out "$i"
done
expect "new connections have replaced the stalled ones" any_log_says "it is stalled, and a new connection replaces it"
expect "without an SST" came_back_by_ist 1 2 3 4
expect "the same rows everywhere" tables_equal "1 2 3 4" t.k
