# A disk that fills is announced on every node, and the other nodes know why its node has left. The printed advice frees
# space, and the node returns by itself, also after a crash without a byte left.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
test_begin
NODE_CNF="log_bin=binlog"
must with_plugin
must cluster_prepare 3
must disk_make 3 1000
must cluster_launch
must health_start 1
must keys_table 1 t.k
disk=${LS_DISK[3]}

leave_mib() { fallocate -l $(($(disk_room "$disk") - $1 * 1024))K "$(mktemp "$disk/filler.XXX")"; }
status_says() { ctl_exits 1 "$1" status "${@:3}" && ctl_said "$2"; }
serves() { health_get 1 "$1" | grep -E "$2" >/dev/null; }
no_false_finding() { ! grep -E "crashed|is unreachable|several nodes|lockstepctl (remove|recover)" "$LS_WORK/ctl.out"; }

expect "a small disk with space is healthy" eventually ctl_exits 0 1 status
must sql 3 "FLUSH LOCAL BINARY LOGS"
must fallocate --keep-size -l 100M "$disk/data/$(sql 3 "SHOW BINARY LOGS" | awk 'NR == 1 { print $1 }')"

must leave_mib 150
for i in 1 3; do
    expect "node$i warns, and names the node and the volume" \
        eventually status_says $i "^warning +node3: is low on disk space: $(node_dir 3)/.*data has 1[0-9]{2} MiB free"
done
expect "so does another node's endpoint" eventually serves /health '"disk-low"'
expect "with a metric" serves /metrics '^lockstep_member_disk_state\{member="node3"\} 1'
expect "beside that of its own disk" serves /metrics '^lockstep_disk_free_bytes\{path=".*data"\} [1-9]'

must leave_mib 20
must cluster_wait_size 2 1 2
must sql 1 "INSERT INTO t.k VALUES ('missed')"
expect "the node says why it is out" eventually status_says 3 "node3: has a full disk: .*has disconnected" --node "$(node_dir 3)/sock"
expect "and blames no other node" no_false_finding
expect "the metric stays" eventually serves /metrics '^lockstep_member_disk_state\{member="node3"\} 2'
expect "the other nodes know the cause" status_says 1 "node3: is missing: its disk is full"
expect "and name no other" no_false_finding
expect "the advice works on that node" sql 3 "$(sed -n "s/.*mariadb -e '\(.*\)'$/\1/p" "$LS_WORK/ctl.out")"
must node_wait 3

node_kill 3
must rm "$disk/data/ibtmp1"
must leave_mib 0
log_mark 3
must node_launch 3
expect "after a crash the start waits for space" wait_until 60 log_adds 3 "waits for disk space before it recovers"
must rm "$disk"/filler.*
must node_wait 3
expect "and continues without an SST" came_back_by_ist 3
expect "the cluster is healthy again" eventually ctl_exits 0 1 status
expect "all nodes have the same rows" tables_equal "1 2 3" t.k
