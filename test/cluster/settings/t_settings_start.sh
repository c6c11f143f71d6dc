# shellcheck shell=bash disable=SC2016 # for eval
# Before its first connection, a restarted node has each variable of `lockstepctl set` as if it were in its option file.
# So it deletes no binary log that the cluster keeps, and SSTs work. A setting that is taken back then returns to the option file's value.
# shellcheck source=test/cluster/settings/settings.sh
. "$(dirname "$0")/settings/settings.sh"
profile_without password "the list of variables is taken by init_file"
SST=mariabackup
test_begin
must with_plugin
NODE_CNF+=$'\nlog-bin=binlog\nlog-slave-updates\nexpire_logs_days=10\ncharacter-set-server=utf8mb4\nloose-max-allowed-pack=32M\nmax-user-connections=250'
must cluster_start 2
all="SELECT LOWER(variable_name), global_value FROM information_schema.system_variables WHERE variable_scope <> 'SESSION ONLY'
    AND variable_name NOT RLIKE '^(GTID_|MAX_RELAY_LOG_SIZE|REPLICATE_|RPL_|SLAVE_|SQL_SLAVE_|WSREP_START_POSITION)' ORDER BY 1"
for i in 1 2; do sql $i "$all" >"$LS_WORK/before$i"; done

# The reader of a node's copy applies the rules of `set`, so it picks the variables from all that the server has.
# These servers refuse three in the trial: they have no certificate, no global tcp_nodelay and no thread pool.
# They ignore the deprecated innodb_lru_flush_size at a start, in an option file too.
mkdir "$LS_WORK/all"
sql 1 "SELECT LOWER(variable_name), global_value, variable_type, numeric_min_value, numeric_max_value, numeric_block_size, enum_value_list
    FROM information_schema.system_variables WHERE variable_scope <> 'SESSION ONLY' AND (variable_type <> 'VARCHAR' OR global_value <> '')
    ORDER BY 1" | python3 "$(dirname "$0")/settings/other_values.py" >"$LS_WORK/all/lockstep-settings.dat"
mapfile -t lines < <("$(ctl_program)" --no-defaults set --start-options "$LS_WORK/all" | sed -E 's/^--loose-(plugin-)?//' |
    grep -vE '^(character_set_server|require_secure_transport|tcp_nodelay|thread_pool_size|innodb_lru_flush_size)=')
mapfile -t settings < <(printf '%s\n' "${lines[@]}" | sed 's/^default_time_zone=/time_zone=/; s/^transaction_isolation=/tx_isolation=/')
expect "there are ${#settings[@]} variables" test "${#settings[@]}" -gt 150
must ctl_exits 0 1 set "${settings[@]}" log.retention=P3D gcs.fc_limit=77

must sql 1 "FLUSH BINARY LOGS; FLUSH BINARY LOGS"
must node_stop 2
must node_stop 1
old=$(node_dir 1)/data/$(basename "$(head -n 1 "$(node_dir 1)/data/binlog.index")")
must touch -c -d '15 days ago' "$old"
for i in 1 2; do
    printf '%s\n' "SET wsrep_on=OFF;" "${all//$'\n'/ } INTO OUTFILE '$(node_dir $i)/first';" >"$LS_WORK/first$i.sql"
    configure $i "init-file=$LS_WORK/first$i.sql"
done
configure 2 character-set-server=latin2 "${lines[@]}"
must start_as_service 1 --wsrep-new-cluster
LOCKSTEP_SHARED_SETTINGS=no must start_as_service 2

# unlike FILE FILE: the names of the variables that differ.
unlike() { diff "$1" "$2" | sed -n 's/^[<>] \([a-z_0-9]*\).*/\1/p' | sort -u; }
unlike "$LS_WORK"/before{1,2} >"$LS_WORK/of_machine"
unlike "$(node_dir 1)/first" "$(node_dir 2)/first" >"$LS_WORK/unlike"
# Until it has caught up, node1 lets no binary log expire. Its expire_logs_days has the value all along.
expect_same "no variable differs from the node with the option file" init_file \
    "$(grep -vxFf "$LS_WORK/of_machine" "$LS_WORK/unlike" | grep -vx binlog_expire_logs_seconds | xargs)"
expect "  nor does the expiry, once the node is Synced" has "1 2" binlog_expire_logs_seconds 2592000
unlike "$LS_WORK/before1" "$(node_dir 1)/first" >"$LS_WORK/changed"
expect_same "each has changed" "none" "none$(printf '%s\n' "${settings[@]%%=*}" | grep -vxFf "$LS_WORK/changed" | xargs)"
expect "so have the provider's options" grep -qE 'gcs.fc_limit = 77;.*log.retention = (P3D|PT259200)' "$(node_dir 1)/first"
expect "the old binary log is kept" test -f "$old"
expect "no argument was wrong" eval '! log_says 1 "unknown variable .loose-[a-z_]*=|Error while setting value"'

# The SST scripts pass a server's arguments on to mariabackup.
must node_stop 2
must rm "$(node_dir 2)/data/grastate.dat"
log_mark 2
expect "a donor and a joiner with these arguments complete an SST" start_as_service 2
expect "  which was one" log_adds 2 "SST received:"

must ctl_exits 0 1 set --reset "${settings[@]%%=*}" log.retention gcs.fc_limit
must ctl_exits 0 1 set --list --json
python3 -c 'import json, sys; print(*(s["name"] for s in json.load(sys.stdin)["settings"]), "init_file", sep="\n")' <"$LS_WORK/ctl.out" >"$LS_WORK/pending"
sql 1 "$all" >"$LS_WORK/after"
expect_same "taken back, each has its former value or is pending" none \
    "none$(unlike "$LS_WORK/before1" "$LS_WORK/after" | grep -vxFf "$LS_WORK/pending" | grep -xFf <(printf '%s\n' "${settings[@]%%=*}") | xargs)"
expect "  and only few need a restart for that: $(xargs <"$LS_WORK/pending")" test "$(wc -l <"$LS_WORK/pending")" -le 16
expect "  also a provider option" eval '! has_option 1 "gcs.fc_limit = 77"'
