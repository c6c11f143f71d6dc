# A crashed node is started with wsrep_on=OFF. The service refuses, the status plugin warns, and both name the way out.
# shellcheck shell=bash source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
test_begin
must with_plugin
must cluster_start 1
must keys_table 1 t.k
must write 1 acknowledged 5
WARNING="has crashed, and .* without replication.*'lockstepctl standalone'"

# service_starts OPTION...: whether start-mariadb runs the server, which only prints its version.
service_starts() {
    MYSQLD_OPTS="--version --wsrep-start-position=x --datadir=$(data_of 1) $*" sh "$LS_ROOT/scripts/service/start-mariadb" \
        >/dev/null 2>"$LS_WORK/service.err"
}
service_refuses() { ! service_starts "$@" && grep -q "$WARNING" "$LS_WORK/service.err"; }
run_without_wsrep() { log_mark 1 && node_launch 1 --wsrep-on=OFF && wait_until 60 sql 1 "DO 1" 2>/dev/null && node_stop 1; }

node_kill 1
provider=--wsrep-provider=/usr/lib/lockstep/liblockstep.so
expect "the service refuses wsrep_on=OFF" service_refuses "$provider" --wsrep_on=ON --wsrep_on=off
expect "  and a server without the option file" service_refuses
expect "  or without a provider" service_refuses --wsrep-on=1 "$provider" --wsrep-provider=none
expect "it starts the node" service_starts "$provider" --wsrep_on=ON
printf '[mysqld]\nwsrep_on=ON\n%s\n' "${provider#--}" >"$LS_WORK/extra.cnf"
expect "  also from an option file that MYSQLD_OPTS names" env MYSQLD_OPTS="--defaults-extra-file=$LS_WORK/extra.cnf --version \
    --wsrep-start-position=x --datadir=$(data_of 1)" sh "$LS_ROOT/scripts/service/start-mariadb"
expect "and a server whose InnoDB is to be rescued" service_starts --innodb_force_recovery=3
expect "  with the warning" grep -q "$WARNING" "$LS_WORK/service.err"
must run_without_wsrep
expect "the status plugin warns" log_adds 1 "$WARNING"

log_mark 1
must node_start 1
expect_same "as a node it has every commit" 5 "$(rows 1)"
must node_stop 1
expect "after a clean stop the service starts it without replication" service_starts --wsrep_on=OFF
expect "no start as a node has warned" eval "! log_adds 1 'has crashed, and'"
must run_without_wsrep
expect "nor does this one" eval "! log_adds 1 'has crashed, and'"
