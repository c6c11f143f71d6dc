# A node that cannot watch its data directory says so, and still knows each foreign key after replicated and unreplicated DDL.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
other_engines keep
test_begin
must gcc -shared -fPIC -o "$LS_WORK/no_inotify.so" "$LS_ROOT/test/cluster/commits/no_inotify.c"
NODE_PRELOAD=$LS_WORK/no_inotify.so
must with_plugin
must cluster_start 2
sockets=("$(node_dir 1)/sock" "$(node_dir 2)/sock")
expect "each write takes its path" timeout 120 "$LS_ROOT/test/cluster/commits/order_paths.py" "${sockets[@]}"
expect "the node warns" log_says 1 "Cannot watch the data directory for DDL"
expect "after random DDL the nodes know what a full reading finds" env STEPS=150 timeout 120 "$LS_ROOT/test/cluster/commits/foreign_keys.py" random_ddl "${sockets[@]}"
