# A node that has lost quorum with an early commit open refuses later writes with error 1047, and keeps their connections.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/early.sh"
profile_without binlog "nothing is visible early with it"
test_begin
must early_prepare
must cluster_start 3
must keys_table 1 t.k
must wait_until 60 try_early is_visible 2 3
must sql 1 "SET GLOBAL wsrep_provider_options='gmcast.isolate=1'"
must wait_until 20 not_primary 1
# The server reuses the sessions of its cached threads, and does not treat all alike.
for i in $(seq 10); do expect "write $i gets error 1047" refused 1047 1 "INSERT INTO t.k VALUES ('later')"; done
let_go
