# Three HAProxies with the example's file. Two cannot reach the writer, and send their writes to the same other node until they can.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
LS_OWN_PORTS=yes
LS_NET=10.0.0
test_begin
must with_plugin
must spaces_make 6
must cluster_start 3
must keys_table 1 t.k
for i in 1 2 3; do must health_start $i; done
must sql 1 "SET GLOBAL wsrep_provider_options = 'cluster.writer=$(status 2 wsrep_gcomm_uuid)'"
must wait_until 30 health_is 2 /writer 200
for proxy in 4 5 6; do HAPROXY_NAME=haproxy$proxy must haproxy_example writer-follows $proxy; done

# through PROXY SECONDS STATEMENT: with that connect timeout.
through() {
    in_space "$1" mariadb --no-defaults --user=app --host=127.0.0.1 --skip-ssl --connect-timeout="$2" --batch \
        --skip-column-names -e "$3"
}
# write_to NODE PROXY...: each commits there, without the wait of 1.5 s for a writer.
write_to() {
    local proxy
    for proxy in "${@:2}"; do
        [ "$(through "$proxy" 1 "INSERT INTO t.k VALUES (UUID()); SELECT @@wsrep_node_name" 2>/dev/null)" = "node$1" ] || return 1
    done
}
waits() { [ "$(sql "$1" "SELECT COUNT(*) FROM information_schema.processlist WHERE state = 'User lock'")" = 1 ]; }

expect "all proxies use the writer" wait_until 20 write_to 2 4 5 6

must space_deafen 2 4
must space_filter 2 ip saddr "${LS_HOST[5]}" meta l4proto tcp reject with tcp reset
expect "whether it is silent or refuses, two fall back on the first node of their list" wait_until 40 write_to 1 4 5
expect "the third keeps the writer" wait_until 10 write_to 2 6

server_end_session "${LS_PID[haproxy4]}"
HAPROXY_NAME=haproxy4 haproxy_run "${LS_SPACE[4]}"
expect "a new process, as after a reload, does not wait another 8 s for the writer" wait_until 5 write_to 1 4

must session_open holder 1
must session holder "DO GET_LOCK('end', 0)"
through 4 10 "DO GET_LOCK('end', 600); INSERT INTO t.k VALUES ('kept')" &
kept=$!
must wait_until 20 waits 1
through 5 10 "DO SLEEP(600)" 2>/dev/null &
pooled=$!

must touch "$LS_WORK/disabled1"
expect "both pass over a drained node" wait_until 20 write_to 3 4 5
must rm "$LS_WORK/disabled1"
expect "and both return" wait_until 20 write_to 1 4 5

must space_heal 2
expect "new connections go to the writer again once it can be reached" wait_until 20 write_to 2 4 5 6
session_close holder
expect "a session on the fallback has lasted throughout, and has time to end" wait $kept
expect "one that stays is closed" wait_until 10 eval "! pid_alive $pooled"

for proxy in 4 5 6; do must space_deafen 2 $proxy; done
all_write() { write_to 1 4 5 6 || write_to 3 4 5 6; }
expect "if no proxy reaches the writer, all use one other node" wait_until 40 all_write
expect "the same rows everywhere" tables_equal "1 2 3" t.k
