# shellcheck shell=bash
# A setting that needs a restart is pending until then, and so is taking it back. A node starts with any value that is allowed.
# shellcheck source=test/cluster/settings/settings.sh
. "$(dirname "$0")/settings/settings.sh"
test_begin
must with_plugin
must cluster_start 2
must keys_table 1 t.k

expect "a variable and an option that need a restart" ctl_exits 0 1 set performance_schema=1 socket.compression=no back_log=200
expect "  are pending" ctl_said "node2: performance_schema: pending"
expect "  with advice" ctl_said "Run 'lockstepctl restart'"
must restart_as_service 2
expect "the restarted node has the variable" has 2 performance_schema 1
expect "  and the option" has_option 2 "socket.compression = no"
expect "the other node is still pending" listed 0 performance_schema pending "in force"
expect "  also for the option" listed 0 socket.compression pending "in force"
follow differences "performance_schema is pending" "lockstepctl restart" restart_as_service 1

must node_stop 2
must node_wipe 2
must start_as_service 2
expect "a joiner learns of them too late for its first start" listed 0 back_log "in force" pending
must restart_as_service 2
expect "  and has them at its next" has 2 back_log 200

expect "taking one back" ctl_exits 0 1 set --reset performance_schema
expect "  is pending too" listed 0 performance_schema pending pending
must restart_as_service 2
expect "  until the restart" has 2 performance_schema 0

expect "a value with which no server starts is refused" ctl_exits 4 1 set innodb_log_buffer_size=1T
starts_with() { ctl_exits 0 1 set "$@" && restart_as_service 2 && stay_equal 1 2 && ctl_exits 0 1 set --list --json &&
    ctl_json 'all(n["state"] == "in force" for s in j["settings"] for n in s["nodes"] if n["node"] == "node2")'; }
expect "a node works with the lowest values" starts_with back_log=50 thread_stack=292K max_digest_length=0 aria_pagecache_buffer_size=8M \
    innodb_log_buffer_size=2M innodb_sort_buffer_size=64K innodb_open_files=300 innodb_adaptive_hash_index_parts=1 read.mode=quorum \
    gmcast.peer_timeout=PT1S rejoin.apply_rate=1 innodb_buffer_pool_load_at_startup=OFF
expect "and with the highest" starts_with back_log=65535 thread_stack=8M max_digest_length=16K aria_pagecache_buffer_size=1G \
    innodb_log_buffer_size=256M innodb_sort_buffer_size=64M innodb_open_files=1000000 innodb_adaptive_hash_index_parts=512 \
    gmcast.peer_timeout=PT1M thread_handling=pool-of-threads performance_schema=ON skip_show_database=ON commit.early=yes \
    gcs.fc_single_primary=yes
expect "  which it has" has 2 thread_handling pool-of-threads
must node_stop 2
must rm "$(node_dir 2)/data/grastate.dat"
log_mark 2
must start_as_service 2
expect "an SST works with them" log_adds 2 "SST received:"
expect "  and the node has them for its next start" eval 'restart_as_service 2 && has 2 thread_handling pool-of-threads'
