# shellcheck shell=bash disable=SC2016 # backticks are in the fixes
# Follows doctor's fixes for settings and tables: each finding goes, and the nodes are equal afterwards.
# shellcheck source=test/cluster/lib/doctor.sh
. "$(dirname "$0")/lib/doctor.sh"
profile_without binlog "only one node is to have a binary log"
ignoring_ddl_errors
without_read_wait
other_engines keep
test_begin
must with_plugin
must cluster_prepare 2
configure 2 secure-timestamp=YES log-bin log-slave-updates=OFF sync-binlog=0 innodb-autoinc-lock-mode=1 default-storage-engine=Aria \
    max-binlog-cache-size=64M character-set-server=latin2 collation-server=latin2_bin loose-character-set-collations=utf8mb4=utf8mb4_bin
configure 1 skip-log-bin character-set-server=utf8mb4 collation-server=utf8mb4_general_ci "loose-character-set-collations=''"
add_options 1 log.sync=none
add_options 2 "cert.optimistic_pa=no;fc.time_limit=PT0S;pc.ignore_sb=yes;pc.ignore_quorum=yes;read.mode=quorum"
remove_option 1 gcache.size
must cluster_launch
must keys_table 1 t.k
set_on() { ctl_exits 0 "$1" set --temporary "$2"; }

follow durability "" "set innodb_flush_log_at_trx_commit=1" sql 1 "SET GLOBAL innodb_flush_log_at_trx_commit=1"
must sql 1 "SET GLOBAL innodb_flush_log_at_trx_commit=0"
must sql 2 "SET GLOBAL innodb_flush_log_at_trx_commit=1, wsrep_provider_options='log.sync=none'"
follow durability "sync_binlog is 0" "Set sync_binlog=1" sql 2 "SET GLOBAL sync_binlog=1"
must sql 2 "SET GLOBAL sync_binlog=0, innodb_flush_log_at_trx_commit=0, wsrep_provider_options='log.sync=majority'"
must client 2 -e "SET wsrep_sync_wait=1; $(yes 'SELECT 1;' | head -n 2000)" >/dev/null

# ---- with a restart ----
advised durability "" "Remove log.sync=none"
remove_option 1 log.sync
advised split-brain pc.ignore_sb "Turn it off in wsrep_provider_options"
advised split-brain pc.ignore_quorum "Turn it off in wsrep_provider_options"
advised slow-settings cert.optimistic_pa "Remove it from wsrep_provider_options and restart"
advised slow-settings fc.time_limit "Remove it from wsrep_provider_options, and restart"
advised log-retention "limited to gcache.size" "Remove gcache.size from wsrep_provider_options, and restart"
for option in pc.ignore_sb pc.ignore_quorum cert.optimistic_pa fc.time_limit gcache.size; do remove_option 2 $option; done
advised causal-reads "" "Add read.mode=lease to wsrep_provider_options and restart"
remove_option 2 read.mode
add_options 2 read.mode=lease
as_printed binary-log log_slave_updates 2
as_printed binary-log sync_binlog 2
as_printed replication-settings innodb_autoinc_lock_mode 2
as_printed replication-settings default_storage_engine 2
as_printed replication-settings secure_timestamp 2
as_printed applier-timeouts max_binlog_cache_size 2
advised differences _server "lockstepctl set collation_server="
must ctl_exits 0 1 set collation_server=utf8mb4_general_ci
if [ -n "$(sql 2 "SHOW VARIABLES LIKE 'character_set_collations'")" ]; then
    advised differences character_set_collations "Set character_set_collations='' in the option file"
    configure 2 "character_set_collations=''"
fi
must restart_node 2
must restart_node 1
must client 2 -e "SET wsrep_sync_wait=1; $(yes 'SELECT 1;' | head -n 2000)" >/dev/null
cured
must sql 1 "CREATE DATABASE d; CREATE TABLE d.defaults (v CHAR(1) PRIMARY KEY) CHARSET utf8mb4"
expect "DDL then has one result" stay_equal 1 2

# ---- without one ----
must sql 1 "SET GLOBAL innodb_flush_log_at_trx_commit=1, innodb_flush_log_at_timeout=2"
as_printed double-sync "" 1
as_printed apply-errors "" 1 2
must sql 2 "SET GLOBAL innodb_snapshot_isolation=OFF"
as_printed isolation "" 1 2
for setting in wsrep_osu_method=RSU wsrep_certify_nonpk=OFF wsrep_slave_fk_checks=OFF wsrep_forced_binlog_format=STATEMENT wsrep_on=OFF; do
    must sql 2 "SET GLOBAL $setting"
    as_printed replication-settings "${setting%=*} is" 2
done
cured
for setting in skip mysqldump "mysqldump, GLOBAL wsrep_sync_wait=1" rsync; do
    must sql 2 "SET GLOBAL wsrep_sst_method=$setting"
    as_printed sst-method "is ${setting%,*}" 1 2
    cured
done
follow differences wsrep_sync_wait "lockstepctl set wsrep_sync_wait=1" ctl_exits 0 1 set wsrep_sync_wait=1
must sql 2 "SET GLOBAL unique_checks=OFF, foreign_key_checks=OFF, wsrep_trx_fragment_size=1000, wsrep_slave_threads=1, wsrep_debug=SERVER"
follow slow-settings Debug "Set wsrep_debug=NONE" sql 2 "SET GLOBAL wsrep_debug=NONE"
must set_on 2 debug=yes
follow slow-settings Debug "debug=no in wsrep_provider_options" set_on 2 debug=no
follow replication-settings unique_checks "Turn them off only in sessions" sql 2 "SET GLOBAL unique_checks=ON, foreign_key_checks=ON"
follow slow-settings wsrep_trx_fragment_size "Set it to 0" sql 2 "SET GLOBAL wsrep_trx_fragment_size=0"
follow appliers "" "Raise wsrep_slave_threads" sql 2 "SET GLOBAL wsrep_slave_threads=4"
must set_on 2 log.retention=PT10M
follow log-retention log.retention "Raise log.retention" set_on 2 log.retention=PT8H

# ---- tables ----
convert() { sql 1 "ALTER TABLE d.$1 ENGINE=InnoDB"; }
copy_first() { ctl_exits 0 1 repair "d.$1" --from node2 --yes --max-pause=30s --save "$LS_WORK/saved.sql" && convert "$1"; }
must sql 1 "CREATE TABLE d.m (a INT PRIMARY KEY) ENGINE=MyISAM; INSERT INTO d.m VALUES (1)"
must sql 2 "SET wsrep_sync_wait=15; INSERT INTO d.m VALUES (2), (3)"
follow storage-engine "not in InnoDB" "lockstepctl repair DB.TABLE --from NODE" copy_first m
expect_same "the other node has those rows" 5 "$(sql 1 "SELECT SUM(a) FROM d.m")"
for i in 1 2; do must sql $i "SET GLOBAL wsrep_mode=REPLICATE_MYISAM"; done
must sql 1 "CREATE TABLE d.r (a CHAR(36) PRIMARY KEY) ENGINE=MyISAM; INSERT INTO d.r VALUES ('a')"
follow storage-engine wsrep_mode "run ALTER TABLE ... ENGINE=InnoDB" convert r

arguments=(--timeout 1ms)
consult() { examine 1 "${arguments[@]}"; }
advised primary-key "not looked for" "raise --timeout"
arguments=(--timeout 5m)
cured
must sql 1 "CREATE USER nobody@'%'"
arguments=(--user nobody --password=)
follow privileges "can see" "Grant it REFERENCES ON *.*" sql 1 "GRANT REFERENCES ON *.* TO nobody@'%'"

# ---- option files ----
consult() { examine_files 1; }
configure 1 wsrep_cluster_address=gcomm://
follow bootstrap "" "List all nodes in wsrep_cluster_address" configure 1 "wsrep_cluster_address=$(cluster_address)"
advised backups "takes no backups" "lockstepctl backup setup"
printf '[lockstepctl]\narchive-dir=%s\n' "$LS_WORK/archive" >>"$(node_dir 1)/my.cnf"
with_files() { exits_with 0 "$(ctl_program)" --defaults-file="$(node_dir 1)/my.cnf" "$@"; }
advised archive "is unknown" 'Take a backup with `lockstepctl backup`'
must with_files --user app --socket "$(node_dir 1)/sock" backup
must with_files archive --once
cured
expect "a sound archive can be checked" is_advised archive "is at seqno" "lockstepctl restore --to latest --datadir NEW_DIR --dry-run"
expect "as printed" with_files restore --to latest --datadir "$LS_WORK/new" --dry-run
expect "the nodes are equal" stay_equal 1 2
