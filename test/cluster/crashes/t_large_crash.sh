# shellcheck shell=bash
# A node crashes at each stage of a large write-set's way. The transaction is whole or absent on all nodes, and no file stays.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/large.sh
. "$(dirname "$0")/lib/large.sh"
profile_without log_key "it is about a log in clear"
test_begin
faults_at_each_stage crash no
