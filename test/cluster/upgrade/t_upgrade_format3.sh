# shellcheck shell=bash
# A cluster of the second 0.1.0 is upgraded under writes, raised from format 3 to the newest, and survives an outage.
# shellcheck source=test/cluster/upgrades.sh
. "$(dirname "$0")/upgrades.sh"
test_begin
upgrade_as_documented 0a71a58 3
