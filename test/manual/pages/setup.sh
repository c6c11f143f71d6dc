# init, invite and join under systemd, interrupted at each step: the scenario of test/cluster/lib/setup.sh.
. "$LS_ROOT/test/cluster/lib/ctl.sh"
. "$LS_ROOT/test/cluster/lib/setup.sh"
server_up() { on "$1" systemctl start mariadb; }
server_down() { on "$1" systemctl stop mariadb; }

must hosts_up 1 2 3 4
TOGETHER=1 shell "1 2 3 4" "apt install ./lockstep_*.deb"
setup_scenario
for i in 1 2 3; do
    expect "init and join have enabled the scrub on db$i" on $i systemctl is-enabled --quiet lockstep-scrub
    expect "  and it runs" on $i systemctl is-active --quiet lockstep-scrub
done
must on 4 systemctl disable --quiet mariadb
must power_cut 4
expect "the arbitrator starts at boot" wait_until 120 on 4 systemctl is-active --quiet garb
expect "and other users cannot read its key" on 4 runuser -u nobody -- test ! -r /run/lockstep-garb/key.pem
