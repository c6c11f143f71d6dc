# shellcheck shell=bash
# The leader hangs while a held statement runs on another node. It does not count that time against the statement's origin.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must gcc -shared -fPIC -o "$LS_WORK/hold_ddl.so" shims/hold_ddl.c
NODE_PRELOAD=$LS_WORK/hold_ddl.so
NODE_OPTIONS="evs.suspect_timeout=PT15S"
must with_plugin
must cluster_start 2
must keys_table 2 t.k0
hold=$(node_dir 2)/data/hold_ddl

for round in 1 2 3; do
    must sql 2 "SET GLOBAL wsrep_desync = ON" # keeps the leadership away
    must wait_until 30 leads 1
    must sql 2 "SET GLOBAL wsrep_desync = OFF"
    echo "./t/k$((round - 1)).frm" >"$hold"
    sql 2 "ALTER TABLE t.k$((round - 1)) RENAME TO t.k$round" &
    statement=$!
    must wait_until 30 test -e "$hold.reached"
    kill -STOP "$(node_pid 1)"
    sleep 2.5
    kill -CONT "$(node_pid 1)"
    rm "$hold" "$hold.reached"
    expect "round $round: the statement succeeds" wait "$statement"
    expect "on both nodes" tables_equal "1 2" "t.k$round"
    must node_wait 2 20
done
