# A seed's random schema meets a power cut of all nodes. The nodes' binary logs stay alike, and an asynchronous replica ends with the
# cluster's rows. The oracle finds a gap that a case leaves on purpose in either.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
generator() { "$LS_ROOT/test/sqlgen/run" --provider "$PROVIDER" --shrink 0 --timeout 60 --out "${LS_LOGS:-$LS_WORK}/sqlgen" "$@"; }
expect "the oracle has no finding" generator --seeds 23 --with crash,replica --without restore,answers,recovery

generator --replay "$LS_ROOT"/test/sqlgen/planted/*.json >"$LS_WORK/planted"
expect "a gap in a binary log is found" grep -q "^seed binlog, .*binlog: a transaction is missing" "$LS_WORK/planted"
expect "a gap on the replica is found" grep -q "^seed replica, .*replica: table differs" "$LS_WORK/planted"
