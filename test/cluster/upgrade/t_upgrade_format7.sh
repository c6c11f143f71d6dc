# shellcheck shell=bash
# A cluster of 0.5.0 is upgraded under writes, raised from format 7 to the newest, and survives an outage.
# shellcheck source=test/cluster/upgrades.sh
. "$(dirname "$0")/upgrades.sh"
test_begin
upgrade_as_documented 7bb769e1 7
