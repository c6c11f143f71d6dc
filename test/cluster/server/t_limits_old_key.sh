# The former key of a host that was reinstalled without `remove` admits a node until the CA is replaced (docs/limits.md).
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/setup.sh"
. "$(dirname "$0")/lib/hosts.sh"
. "$(dirname "$0")/lib/trust.sh"
test_begin
must hosts_make 2
must runs 0 1 init production
must runs 0 2 join --yes "$(invitation 1)"

# reinstall I NAME: keeps a certificate from the host's former CA under that name.
reinstall() {
    keep_ca "$1" "$2" && server_down "$1" && machine_kill "$1" &&
        rm -r "$LS_WORK/db$1"/etc/{lockstep,mysql} "$LS_WORK/db$1"/var/lib/mysql/{grastate.dat,lockstep-*} &&
        host_boot "$1" && runs 0 "$1" join --yes "$(invitation $((3 - $1)))" && healthy "$1"
}
must reinstall 2 used
expect "a reinstalled host's former CA admits a node" guest_is_admitted 2 used 1

# The removal of that guest has revoked its CA, so the replacement is shown on others.
for i in 2 1; do must reinstall $i unused; done
for i in 1 2; do must runs 0 $i tls replace-ca; done
expect "after tls replace-ca, such a CA admits no node" guest_is_refused 2 unused 1
expect "  nor does that of the host that ran init" guest_is_refused 1 unused 2
