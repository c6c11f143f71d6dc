# Plain writes are applied in parallel and all others alone, also after unreplicated DDL on the other end of a foreign key.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 2
expect "each write takes its path" timeout 120 "$LS_ROOT/test/cluster/commits/order_paths.py" "$(node_dir 1)/sock" "$(node_dir 2)/sock"
