# Who reaches no majority refuses new statements with 1047 while it is still primary, and takes them again when the
# network is back: no view changes, and the commit that was under way succeeds. Who only waits for others refuses nothing.
. "$(dirname "$0")/lib.sh"
test_begin
NODE_OPTIONS="evs.suspect_timeout=PT15S;"
must with_plugin
must spaces_make 4
must cluster_start 4
must keys_table 1 t.k
must tables_equal "1 2 3 4" t.k
REFUSES="has lost quorum: new statements"
ready_is() { [ "$(status "$1" wsrep_ready)" = "$2" ]; }
never_refused() { ! log_adds "$1" "$REFUSES"; }

refuses() {
    expect "node$1 is not ready any more" wait_until 20 ready_is "$1" OFF
    expect_same "while it is still primary" Primary "$(status "$1" wsrep_cluster_status)"
    expect "it refuses writes with 1047" refused 1047 "$1" "INSERT INTO t.k VALUES ('refused $1')"
    expect "and says why" log_adds "$1" "$REFUSES"
}

takes_again() {
    expect "node$1 is ready again" wait_until 20 ready_is "$1" ON
    expect "and takes writes" sql "$1" "INSERT INTO t.k VALUES ('$2 $1')"
}

view=$(status 1 wsrep_cluster_conf_id)
leader=$(status 1 lockstep_leader | tr -dc 0-9)
for cut in "$leader" $((leader % 4 + 1)); do
    log_mark 1 2 3 4
    must space_cut "$cut"
    sql "$cut" "SET wsrep_sync_wait=0; INSERT INTO t.k VALUES ('under way $cut')" &
    under_way=$!
    refuses "$cut"
    expect "the commit that is under way waits on" pid_alive "$under_way"
    must space_mend "$cut"
    expect "and succeeds when the cable is back" wait "$under_way"
    takes_again "$cut" "after its cut"
    for i in 1 2 3 4; do [ "$i" = "$cut" ] || expect "node$i has refused nothing" never_refused "$i"; done
done

log_mark 1 2 3 4
must spaces_split 3 4
for i in 1 2 3 4; do refuses "$i"; done
must spaces_join
for i in 1 2 3 4; do takes_again "$i" "after the halves"; done
for i in 1 2 3 4; do expect_same "node$i is still in the first view" "$view" "$(status "$i" wsrep_cluster_conf_id)"; done
expect_same "nothing that was refused is there" 0 "$(sql 1 "SET wsrep_sync_wait=1; SELECT COUNT(*) FROM t.k WHERE k LIKE 'refused%'")"

# The machines of the others answer, their servers do not: nobody goes on without node1.
for i in 1 2 3 4; do must sql "$i" "SET GLOBAL wsrep_provider_options='evs.suspect_timeout=PT5S'"; done
log_mark 1
for i in 2 3 4; do kill -STOP "$(node_pid "$i")"; done
expect "beside servers that stand still node1 turns non-primary" wait_until 30 not_primary 1
expect "and has refused nothing before" never_refused 1
for i in 2 3 4; do kill -CONT "$(node_pid "$i")"; done
must cluster_wait_size 4 1 2 3 4
for i in 1 2 3 4; do must node_wait "$i"; done

# Once it is non-primary it is the server's word that counts: a majority within reach is not yet a component.
# node2 could be an asynchronous replica, which nothing but a view would start again after a 1047.
must sql 2 "SET GLOBAL wsrep_restart_slave=ON"
log_mark 1 2
must spaces_split 1 2
expect "node1 refuses" wait_until 20 log_adds 1 "$REFUSES"
for i in 1 2; do expect "node$i turns non-primary" wait_until 30 not_primary "$i"; done
expect "node2 has refused nothing before" never_refused 2
must spaces_join
for i in 1 2 3 4; do must node_wait "$i"; done
takes_again 1 "after the view"
expect "since it was synced, and not before" eval '! log_adds 1 "has quorum again"'
expect "the same rows everywhere" tables_equal "1 2 3 4" t.k
