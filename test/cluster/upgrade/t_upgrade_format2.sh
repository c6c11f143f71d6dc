# shellcheck shell=bash
# A cluster of the first 0.1.0 is upgraded under writes, raised from format 2 to the newest, and survives an outage.
# shellcheck source=test/cluster/upgrades.sh
. "$(dirname "$0")/upgrades.sh"
profile_without log_key "the old release has no such option"
test_begin
upgrade_as_documented 4fc6e78 2
