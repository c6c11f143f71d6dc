# shellcheck shell=bash
# The history checker of t_history.sh, with every row sent as a fragment of its own.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
expect "nothing is found that is promised not to be" "$(dirname "$0")/../history/run" --provider "$PROVIDER" \
    --cnf wsrep-trx-fragment-size=1 --seconds 30 --faults kill,stop,all,oneway,power_all
