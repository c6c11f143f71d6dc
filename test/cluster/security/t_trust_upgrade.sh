# shellcheck shell=bash
# A cluster that init and join of 0.2.0 have made: after the upgrade, remove revokes a node's CA and keeps its invitee, and the
# CAs can be replaced.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/setup.sh"
. "$(dirname "$0")/lib/hosts.sh"
. "$(dirname "$0")/lib/trust.sh"
without_read_wait
test_begin
must "$LS_ROOT/scripts/build-release" 983d4120
must cp -r "$LS_ROOT/build/releases/983d4120" "$LS_WORK/old"
must cp "$(dirname "$PROVIDER")/lockstep_status.so" "$LS_WORK/old"
# shellcheck disable=SC2034,SC2004 # hosts.sh reads it, and its keys are words
for i in 1 2 3 4; do HOST_BUILD[$i]=$LS_WORK/old; done
must hosts_make 4
must runs 0 1 init production
must runs 0 2 join --yes "$(invitation 1)"
must runs 0 3 join --yes "$(invitation 2)"
must runs 0 4 join "$(invitation 3 --arbitrator)"
must runs 0 1 remove db4 --yes

for i in 3 2 1; do must server_down $i; done
upgrade() { machine_kill "$1" && unset "HOST_BUILD[$1]" && host_boot "$1"; }
for i in 1 2 3 4; do must upgrade $i; done
for i in 1 2 3; do must server_up $i; done
for i in 2 4; do must keep_ca $i first; done
must runs 0 1 remove db2 --yes --json
expect "remove ends all three" ctl_json 'j["barred"] and j["key_revoked"] and j["login_changed"]'
expect "that CA admits no one" guest_is_refused 2 first 3
must server_down 3
expect "its invitee restarts" server_up 3
for i in 3 1; do expect "db$i replaces its CA" runs 0 $i tls replace-ca; done
expect "which ends the CA of the earlier removal too" guest_is_refused 4 first 1
must healthy 3
must server_down 2
expect "the removed node can still become a stand-alone server" runs 0 2 standalone --alone --yes
