# shellcheck shell=bash
# A cluster of 0.4.0 is upgraded under writes, raised from format 6 to the newest, and survives an outage.
# shellcheck source=test/cluster/upgrades.sh
. "$(dirname "$0")/upgrades.sh"
test_begin
upgrade_as_documented 8ca7683f 6
