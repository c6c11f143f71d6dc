# shellcheck shell=bash
# A node with an encrypted log crashes at each stage of a large write-set's way, and its files show no row.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/large.sh
. "$(dirname "$0")/lib/large.sh"
test_begin
faults_at_each_stage crash yes
