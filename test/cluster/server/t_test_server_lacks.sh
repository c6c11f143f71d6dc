# shellcheck shell=bash
# Each check of lockstepctl test-server fails by behaviour on a server that lacks its guarantee. GUARANTEES names some.
# shellcheck source=test/cluster/test_server.sh
. "$(dirname "$0")/test_server.sh"
test_server_begin

while read -r name symbol why; do
    [[ " ${GUARANTEES:-$name} " = *" $name "* ]] || continue
    # shellcheck disable=SC2086 # an argument for each
    must server_with hide ${symbol/,/ }
    wait=10s
    [ "$name" != recovery ] || wait=60s # without that symbol, the cluster starts with two SSTs
    expect "$name fails without $symbol" tests 1 "$unpacked" --json --only="$name" --wait=$wait
    expect "  because $why" ctl_json "(g := j['guarantees'][0])['behaviour'] == 'fails' and '${symbol%,*}' in g['missing'] and
        __import__('re').search('$why', g['detail'])"
done <<ROWS
rollback       wsrep_emulate_bin_log           rolled-back rows are replicated
answers        wsrep_thd_retry_counter         has set a variable is repeated
refused-ddl    thd_current_status,thd_query_string refused DDL has run
replace        thr_set_sync_wait_callback      the nodes have different tables
equal-ddl      sql_service_handler             DDL on an empty table is refused
kill           thd_kill_level                  cannot be killed
deadlock       _Z16close_connectionP3THDj      is not disconnected
streams        wsrep_thd_transaction_id        DDL does not end the stream|the wrong transaction
keys           my_file_total_opened            different keys conflict
row-search     set_thd_stage_info              scans the table for each row
local-writes   _Z19check_global_accessP3THD11privilege_tb any account gets RSU
lock-retry     mysql_optional_plugins          the applier still waits
purge          thd_current_command             old row versions stay|has grown beyond
triggers       tc_size                         trigger
alter          _Z15wsrep_abort_thdP3THDS0_c    the change waits for a writer
build-ahead    _Z21wsrep_create_applierslb     was not built ahead
digests        sql_service_handler             is not reported
transparent    _ZN7handler11get_dup_keyEi      is refused
read-only      read_only                       it stays the leader
recovery       plugins_are_initialized         has received an SST
backup         wsrep_sst_method                in the middle of a backup
early-refusal  _Z15wsrep_ready_setb            until evs.suspect_timeout
waits          thd_wait_begin                  keeps its place in the pool
durability     _Z13ha_flush_logsv              has taken commits from InnoDB
redo           mysql_optional_plugins          old records follow
binlog         _ZTV13MYSQL_BIN_LOG             log_bin changes
single-sync    binlog_filter                   InnoDB syncs each commit
gtid           wsrep_gtid_mode                 does not learn the domain
ROWS
expect "nothing is left" left_nothing
