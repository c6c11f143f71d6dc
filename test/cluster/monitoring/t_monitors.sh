# The rules of ProxySQL, MaxScale and clustercheck, applied to wsrep_* in each state, choose the nodes that /writer and
# /replica do, and MaxScale's rule chooses the writer. None of those programs runs here.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
without_switch
test_begin
NODE_OPTIONS="evs.suspect_timeout=PT15S;"
NODE_CNF=slave_run_triggers_for_rbr=ENFORCE
must with_plugin
must spaces_make 3
must cluster_start 3
must keys_table 1 t.k
# While max_error_count is 63 on a node, it does not finish an UPDATE of t.slow. No lock is involved.
must client 1 --delimiter=// -e "CREATE TABLE t.slow (i INT PRIMARY KEY)// INSERT INTO t.slow VALUES (1)//
    CREATE TRIGGER t.slow BEFORE UPDATE ON t.slow FOR EACH ROW WHILE @@GLOBAL.max_error_count = 63 DO DO SLEEP(0.1); END WHILE"
for i in 1 2 3; do must health_start $i; done

declare -A v
# read_node NODE: fills v with what the monitors read.
read_node() {
    local name value
    v=()
    while read -r name value; do v[${name#wsrep_}]=$value; done < <(sql "$1" "SHOW STATUS LIKE 'wsrep%';
        SHOW GLOBAL VARIABLES WHERE Variable_name IN ('wsrep_desync', 'wsrep_reject_queries')" 2>/dev/null)
    [ -n "${v[local_state]:-}" ]
}
is_willing() { [[ ${v[local_state]} = 4 && ${v[desync]} = OFF && ${v[reject_queries]} = NONE ]]; }
proxysql() { is_willing && [ "${v[cluster_status]}" = Primary ]; }
maxscale() { is_willing && [ "${v[ready]}" = ON ]; }
clustercheck() { [[ ${v[local_state]} = 4 && ! -e $LS_WORK/disabled$1 ]]; }

# Prints whom each would use, and then the writer of /writer and that of MaxScale.
verdicts() {
    local i tool writer='' lowest='' index=''
    local -A used=([routes]='' [proxysql]='' [maxscale]='' [clustercheck]='')
    for i in 1 2 3; do
        ! health_is $i /writer 200 || writer+=$i
        [[ $writer != *$i ]] && ! health_is $i /replica 200 || used[routes]+=$i
        read_node $i || continue
        for tool in proxysql maxscale clustercheck; do ! $tool $i || used[$tool]+=$i; done
        if maxscale && [[ -z $index || ${v[local_index]} -le $index ]]; then
            [ "${v[local_index]}" = "$index" ] || lowest=''
            lowest+=$i index=${v[local_index]}
        fi
    done
    echo "${used[routes]} ${used[proxysql]} ${used[maxscale]} ${used[clustercheck]} $writer $lowest"
}
are() { verdicts >"$LS_WORK/verdicts" && [ "$(<"$LS_WORK/verdicts")" = "$1 $1 $1 $1 $2 $2" ]; }
# agree STATE NODES WRITER
agree() {
    wait_until 30 are "$2" "$3"
    expect_same "$1" "$2 $2 $2 $2 $3 $3" "$(<"$LS_WORK/verdicts")"
}
queue_is() { [ "$(status "$1" wsrep_local_recv_queue)" = "$2" ]; }
commit() { sql 2 "$(yes 'INSERT INTO t.k VALUES (UUID());' | head -n "$1")"; }
offsets() { for i in 1 2 3; do sql $i "SET GLOBAL wsrep_auto_increment_control = ON; SELECT @@auto_increment_offset"; done | xargs; }

must ctl_exits 0 1 switchover node1
agree "a healthy cluster" 123 1
before=$(offsets)
must ctl_exits 0 1 switchover node2
agree "after a switchover" 123 2
expect_same "auto_increment_offset has not followed the index" "$before" "$(offsets)"
expect_same "the index still selects a node's own address" "$(node_host 2):$(node_port 2)" \
    "$(status 2 wsrep_incoming_addresses | cut -d, -f $(($(status 2 wsrep_local_index) + 1)))"

must touch "$LS_WORK/disabled3"
agree "a drained node" 12 2
expect_same "which says why" "Joined: drained" "$(status 3 wsrep_local_state_comment)"
expect "and is still a Synced member to lockstepctl" ctl_exits 0 3 wait --synced --timeout 10s
must rm "$LS_WORK/disabled3"

must sql 3 "SET GLOBAL wsrep_reject_queries = ALL"
agree "a node that rejects queries" 12 2
must sql 3 "SET GLOBAL wsrep_reject_queries = NONE; SET GLOBAL wsrep_desync = ON"
agree "a desynced node" 12 2
must sql 3 "SET GLOBAL wsrep_desync = OFF; SET GLOBAL read_only = ON"
agree "a read-only node" 123 2
must sql 3 "SET GLOBAL read_only = OFF; SET GLOBAL wsrep_on = OFF"
agree "a node whose new sessions do not replicate" 12 2
socket_comment() {
    python3 -c 'import socket, sys; s = socket.socket(socket.AF_UNIX); s.connect(sys.argv[1]); print(s.makefile().read())' \
        "$(node_dir "$1")/sock.lockstep" | sed -n 's/^wsrep_local_state_comment\t//p'
}
expect_same "whose status socket says why" "Joined: does not replicate" "$(socket_comment 3)"
must sql 3 "SET GLOBAL wsrep_on = ON"

must session_open lock 3
must session lock "FLUSH TABLES WITH READ LOCK"
must commit 5
agree "a paused node" 12 2
expect "its queue counts what waits in its log" wait_until 10 queue_is 3 5
session_close lock

must session_open table 3
must session table "LOCK TABLES t.k READ"
sql 3 "INSERT INTO t.k VALUES (UUID())" &
agree "a node whose clients cannot commit" 12 2
session_close table
must wait $!

must sql 1 "SET GLOBAL max_error_count = 63"
must sql 2 "UPDATE t.slow SET i = i + 1"
must commit 5
agree "a node that applies late" 23 2
expect "its queue counts what its appliers hold" wait_until 10 queue_is 1 6
must sql 1 "SET GLOBAL max_error_count = 64"
agree "when it has caught up" 123 2
expect "its queue is empty" wait_until 10 queue_is 1 0

must space_cut 3
agree "a node that is cut off" 12 2
expect_same "before it is non-primary" "Primary" "$(status 3 wsrep_cluster_status)"
must space_mend 3
agree "when it is back" 123 2

must ctl_exits 0 2 role --yes --replica node1
agree "the oldest member as a replica" 123 2
expect_same "which has the highest index" 2 "$(status 1 wsrep_local_index)"
must session_open table 1
must session table "LOCK TABLES t.k READ"
sql 1 "INSERT INTO t.k VALUES (UUID())" 2>/dev/null &
commits_stall() { [ "$(status "$1" lockstep_commits_stalled)" = ON ]; }
must wait_until 30 commits_stall 1
agree "a replica on which a stray write waits for a lock" 123 2
session_close table
wait $! # the replica refuses it
must sql 1 "SET GLOBAL max_error_count = 63"
must sql 2 "UPDATE t.slow SET i = i + 1"
agree "a replica that lags" 23 2
must sql 1 "SET GLOBAL max_error_count = 64"

must sql 2 "SET GLOBAL read_only = ON"
agree "after the writer has become read-only" 123 3
must node_stop 2
agree "a stopped node" 13 3
