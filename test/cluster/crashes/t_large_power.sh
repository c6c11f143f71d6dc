# shellcheck shell=bash
# All nodes lose power at each stage of a large write-set's way. An acknowledged transaction is kept, and no file stays.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/large.sh
. "$(dirname "$0")/lib/large.sh"
profile_without log_key "it is about a log in clear"
test_begin
faults_at_each_stage power no
