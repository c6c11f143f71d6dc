# A server that has every symbol, but another layout behind one, starts and names the guarantee that it has lost.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must with_plugin
must cluster_prepare 1
must mkdir -m 755 "$LS_WORK/bin"
stock=$(command -v mariadbd)
PATH=$LS_WORK/bin:$PATH

while read -r change symbol lost; do
    must "$LS_ROOT/test/cluster/other_server.py" "$stock" "$LS_WORK/bin/mariadbd" "$change" "$symbol"
    must node_start 1 --wsrep-new-cluster </dev/null
    expect "$change $symbol" grep -E "$lost" <<<"$(status 1 lockstep_server_missing)"
    expect "  and the node works" sql 1 "CREATE OR REPLACE DATABASE d; CREATE TABLE d.t (id SERIAL); ALTER TABLE d.t ADD n INT"
    must node_stop 1
done <<ROWS
shift _ZNK10MDL_ticket19get_deadlock_weightEv            ^equal-ddl: .*hook lock-priority
shift thd_kill_timeout                                   ^equal-ddl: .*hook statement-timer
shift $(nm -D "$stock" | grep -o '_Z15binlog_rollback.*') ^rollback: .*hook innodb-rollback
shift com_status_vars                                    ^refused-ddl: .*com_status_vars
idle  _ZN21Execute_sql_statementC1E19st_mysql_lex_string ^equal-ddl: .*Prepared_statement
idle  _ZN8MDL_wait10set_statusENS_16enum_wait_statusE    ^deadlock: .*MDL_wait
idle  _ZN3THD20pop_internal_handlerEv                    ^refused-ddl: .*Internal_error_handler
ROWS
