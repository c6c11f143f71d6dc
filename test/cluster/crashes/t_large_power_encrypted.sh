# shellcheck shell=bash
# All nodes lose power at each stage of a large write-set's way into an encrypted log.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/large.sh
. "$(dirname "$0")/lib/large.sh"
test_begin
faults_at_each_stage power yes
