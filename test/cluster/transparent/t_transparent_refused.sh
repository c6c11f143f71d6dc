# shellcheck shell=bash
# cluster.transparent is refused while a member's server lacks something that it needs. Such a node that
# joins later takes writes, and can be the writer.
# shellcheck source=test/cluster/lib/transparent.sh
. "$(dirname "$0")/lib/transparent.sh"
without_switch
test_begin
must with_plugin
must cluster_start 3
must keys_table 1 t.k
is_refused() { ctl_exits 3 "$1" set cluster.transparent=yes && ctl_said "$2" && transparent_is OFF 1 2 3; }


must mkdir "$LS_WORK/bin"
must "$LS_ROOT/test/cluster/programs/other_server.py" "$(command -v mariadbd)" "$LS_WORK/bin/mariadbd" hide _ZN7handler11get_dup_keyEi
must chmod -R 755 "$LS_WORK/bin"
start_lacking() { PATH=$LS_WORK/bin:$PATH node_start 3; }
must node_stop 3
must start_lacking
expect "a server without a symbol names it" grep -q "transparent: .*get_dup_key" <<<"$(status 3 lockstep_server_missing)"
expect "and takes writes while the switch is off" sql 3 "INSERT INTO t.k VALUES ('before')"
for i in 1 3; do expect "node$i refuses the switch" is_refused $i "the server of node3 lacks internals"; done

must node_stop 3
must transparent_set yes 1 2
must start_lacking
expect "when it joins later, it takes writes and DDL" sql 3 "INSERT INTO t.k VALUES ('taken'); CREATE TABLE t.a (id SERIAL)"
expect "and logs what does not hold" log_says 3 "cluster.transparent is on, but this node's server lacks patches"
count_in_steps() { [ "$(for i in 1 2 3; do sql $i "SELECT @@auto_increment_increment"; done | xargs)" = "3 3 3" ]; }
expect "it keeps its step of ids, and the other nodes take theirs" wait_until 30 count_in_steps
expect "it can become the writer" ctl_exits 0 1 switchover node3 --yes
must sql 1 "INSERT INTO t.k VALUES ('applied')"
expect_same "it applies and reads" applied,before,taken "$(sql 3 "SET wsrep_sync_wait = 1; SELECT GROUP_CONCAT(k ORDER BY k) FROM t.k")"
must transparent_set no 3 1 2
expect "with the switch off, it takes writes too" sql 3 "INSERT INTO t.k VALUES ('after')"
expect "the nodes are equal" tables_equal "1 2 3" t.k
