# A server that has every symbol, but another layout behind one, fails the self-check, names the cause, and runs without patches.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must with_plugin
NODE_CNF+=$'\n'"version=5.7.99"$'\n'$(LOCKSTEP_SERVER_PATCHES=no unpatched_settings | grep -v plugin-dir)
must cluster_prepare 1
must mkdir -m 755 "$LS_WORK/bin"
stock=$(command -v mariadbd)
PATH=$LS_WORK/bin:$PATH

while read -r change symbol lost; do
    must "$LS_ROOT/test/cluster/programs/other_server.py" "$stock" "$LS_WORK/bin/mariadbd" "$change" "$symbol"
    must node_start 1 --wsrep-new-cluster </dev/null
    expect "$change $symbol" grep -E "$lost" <<<"$(status 1 lockstep_server_missing)"
    expect "  and the node works" sql 1 "CREATE OR REPLACE DATABASE d; CREATE TABLE d.t (id SERIAL); ALTER TABLE d.t ADD n INT"
    must node_stop 1
done <<ROWS
shift _ZNK10MDL_ticket19get_deadlock_weightEv            ^safety: .*hook lock-priority
shift thd_kill_timeout                                   ^safety: .*hook statement-timer
shift $(nm -D "$stock" | grep -o '_Z15binlog_rollback.*') ^safety: .*hook innodb-rollback
shift com_status_vars                                    ^safety: .*com_status_vars
idle  _ZN21Execute_sql_statementC1E19st_mysql_lex_string ^safety: .*Prepared_statement
idle  _ZN8MDL_wait10set_statusENS_16enum_wait_statusE    ^safety: .*MDL_wait
idle  _ZN3THD20pop_internal_handlerEv                    ^safety: .*Internal_error_handler
ROWS
