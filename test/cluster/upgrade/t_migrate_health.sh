# After the printed steps of a migration to Galera, clients write through the unchanged HAProxy, and the writer fails over.
# Until then `migrate verify` does not report success.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/migrate.sh"
LS_OWN_PORTS=yes
LS_NET=10.0.0
test_begin
NODE_CNF="lockstep_health_port=9200"
must with_plugin
must spaces_make 4
must cluster_prepare 3
for i in 1 2 3; do must sed -i "/^lockstep_health_port/a lockstep_health_disabled_file=$LS_WORK/disabled$i" "$(node_dir $i)/my.cnf"; done
must cluster_launch
must keys_table 1 t.k
must haproxy_example writer-follows 4

# start_daemon NODE COMMAND: a printed step with `migrate health`.
start_daemon() {
    local config=$LS_WORK/health$1.conf
    [ -e "$config" ] || echo "password-file = $LS_WORK/password$1" >"$config"
    eval "set -- $1 ${2%% && *}"
    ctl_exits 0 "$1" "${@:3}" --config "$config" || return 1
    into_space "$1" setsid "$HEALTH" --config "$config" >>"$LS_WORK/health$1.log" 2>&1 9>&- &
    LS_PID[health$1]=$!
    disown $!
}
writer_is() {
    [ "$(health_writer)" = "$1" ] && [ "$(in_space 4 mariadb --no-defaults --user=app --host=127.0.0.1 --connect-timeout=5 \
        -Ne "INSERT INTO t.k VALUES (UUID()); SELECT @@wsrep_node_name")" = "node$1" ]
}

must migrate 0 fence --to galera --yes --json
must save_steps
while IFS='|' read -r nodes command <&3; do
    must run_step galera "$nodes" "$command" 3<&-
done 3< <(grep -v "migrate health" "$LS_WORK/steps")
expect "the nodes are switched" migrate 0 verify --skip-health
expect "but without endpoints verify fails" migrate 1 verify --timeout 3
expect "and names the step" ctl_said "node1 answers no health check .*lockstepctl migrate health"
for bad in user=root port writer-after=db1 writer-after=a:1/b $'port=1\nuser=root'; do
    expect "an invalid setting is refused" ctl_exits 2 1 migrate health --yes --config "$LS_WORK/absent" "$bad"
done

for i in 1 2 3; do must start_daemon $i "$(sed -n "/migrate health/s/^$i|//p" "$LS_WORK/steps")"; done
expect "then verify succeeds" migrate 0 verify --timeout 60
expect "clients write through the proxy" eventually writer_is 1
must health_stop 2
expect "the step can be repeated" start_daemon 2 "$(sed -n "/migrate health/s/^2|//p" "$LS_WORK/steps")"
must touch "$LS_WORK/disabled1"
expect "the plugin's disabled file still drains the writer" eventually writer_is 2
must sql 2 "SET GLOBAL read_only = ON"
expect "a read-only node is passed over" eventually writer_is 3
must sql 2 "SET GLOBAL read_only = OFF"
must rm "$LS_WORK/disabled1"
expect "the first node takes the writes back" eventually writer_is 1
must sql 1 "SET GLOBAL wsrep_desync = ON"
expect "and gives them up while it is desynced" eventually writer_is 2
must sql 1 "SET GLOBAL wsrep_desync = OFF"
must eventually writer_is 1
must kill -STOP "${LS_PID[health1]}"
expect "or falls silent" eventually writer_is 2
must kill -CONT "${LS_PID[health1]}"
