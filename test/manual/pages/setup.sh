# init, invite and join under systemd, interrupted at each step: the scenario of test/cluster/setup.sh.
. "$LS_ROOT/test/cluster/ctl.sh"
. "$LS_ROOT/test/cluster/setup.sh"
server_up() { on "$1" systemctl start mariadb; }
server_down() { on "$1" systemctl stop mariadb; }

must hosts_up 1 2 3 4
TOGETHER=1 shell "1 2 3 4" "apt install ./lockstep_*.deb"
# As on a real host, where systemd does this itself. Otherwise LoadCredential= gives garb an empty folder.
must on 4 mount --make-rshared /
setup_scenario
expect "the arbitrator starts at boot" on 4 systemctl is-enabled --quiet garb
