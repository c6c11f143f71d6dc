# shellcheck shell=bash
# Settings are shared only once no node of the previous release can join. Until then, provider options can be set on running nodes.
# shellcheck source=test/cluster/settings.sh
. "$(dirname "$0")/settings.sh"
# shellcheck source=test/cluster/upgrades.sh
. "$(dirname "$0")/upgrades.sh"
test_begin
must with_plugin
use_release $PREVIOUS
must cluster_prepare 2
release_launch
must restart_node 1

expect "a mixed cluster refuses" ctl_exits 4 1 set max_connections=500
expect "  and says what to do" ctl_said "Upgrade all nodes, and run 'lockstepctl upgrade-format'"
expect "  and changes nothing" has "1 2" max_connections 300
expect "likewise for a provider option" ctl_exits 4 2 set log.disk_share=30
expect "  which has another way" ctl_said "add --temporary"
expect "  that works" ctl_exits 0 2 set --temporary log.disk_share=30
expect "--all works as in that release" ctl_exits 0 1 set --all log.disk_share=40
expect "  and says for how long" ctl_said "lasts until the node restarts"
expect "  on both nodes" has_option "1 2" "log.disk_share = 40"

must restart_node 2
must eventually ctl_exits 0 1 upgrade-format --yes
expect "after the advised steps it works" ctl_exits 0 1 set max_connections=500
expect "  on both nodes" has "1 2" max_connections 500
