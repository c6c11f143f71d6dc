# docs/operating/standalone.md, on the cluster of the quick start.
settings_of() { on "$1" mariadb -Ne "SELECT CONCAT_WS(' ', @@wsrep_on, @@innodb_flush_log_at_trx_commit, @@bind_address, COUNT(*)) FROM shop.item"; }
our_units() { on "$1" sh -c "systemctl list-unit-files --no-legend --state=enabled 'lockstep-*'; systemctl list-units --no-legend --state=active 'lockstep-*'"; }
expect "the option file warns at its top" on 1 sh -c 'head -n 2 /etc/mysql/mariadb.conf.d/62-lockstep-node.cnf | grep -q "lockstepctl standalone"'
expect "so does the packaged one" on 1 sh -c 'head -n 2 /etc/mysql/mariadb.conf.d/61-lockstep.cnf | grep -q "lockstepctl standalone"'

section operating/standalone.md "Make a node a stand-alone server"
ANSWER=y step 1 "lockstepctl standalone"
prints "This is a stand-alone server"
expect_same "db1 has its row, safe settings and its address" "OFF 1 0.0.0.0 1" "$(settings_of 1)"
expect_silent "no unit of ours is enabled or runs" our_units 1
shell 1 "apt purge lockstep && systemctl restart mariadb"
expect_same "it starts without the package" "OFF 1 0.0.0.0 1" "$(settings_of 1)"

section operating/standalone.md "After a crash of all nodes"
shell 2 "mariadb -e 'SET GLOBAL innodb_flush_log_at_timeout=600; INSERT INTO shop.item (id) VALUES (2)'"
must machine_kill 3
must machine_kill 2
must host_boot 2
ANSWER=y step 2 "lockstepctl standalone --alone"
expect_same "db2 has the row that only its log had" "OFF 1 0.0.0.0 2" "$(settings_of 2)"
expect_silent "no unit of ours is enabled or runs" our_units 2
shell 2 "lockstepctl init again --yes"
expect_same "it can start a new cluster" "ON 0 0.0.0.0 2" "$(settings_of 2)"
