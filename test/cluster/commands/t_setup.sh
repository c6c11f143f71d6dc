# lockstepctl init, invite and join without systemd: the scenario of setup.sh, on hosts that are this machine's root with
# their own /etc, data directory, processes and network. test/manual runs it under systemd.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/hosts.sh"
. "$(dirname "$0")/lib/setup.sh"
test_begin
must hosts_make 4
for i in 1 2 3 4; do must server_up $i; done
setup_scenario
setup_otherwise
