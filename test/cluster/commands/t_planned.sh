# Planned work behind HAProxy with the example's file: a switchover moves the writer, which stays there, and `restart`,
# started on all nodes at once, takes turns. No client gets an error, and no two nodes are the writer.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/planned.sh"
LS_OWN_PORTS=yes
LS_NET=10.0.0
test_begin
must with_plugin
must spaces_make 4
must cluster_start 3
must keys_table 1 t.k
for i in 1 2 3; do
    supervise $i
    must health_start $i
done
must haproxy_example "${EXAMPLE:-writer-follows}" 4

through() { in_space 4 mariadb --no-defaults --user=app --host=127.0.0.1 --protocol=tcp --port="$1" --batch --skip-column-names "${@:2}"; }
uses() { [ "$(through 3306 -e "SELECT @@wsrep_node_name" 2>/dev/null)" = "$1" ]; }
writer_is() { [ "$(health_writer)" = "$1" ]; }
must ctl_exits 0 2 switchover node1
must wait_until 20 uses node1

# Each transaction has a connection of its own.
short_sessions() {
    local n=0
    while [ ! -e "$LS_WORK/enough" ]; do
        n=$((n + 1))
        through 3306 -e "BEGIN; INSERT INTO t.k VALUES ('$1-$n'); DO SLEEP(0.2); COMMIT; SELECT '$1-$n'" >>"$LS_WORK/load.$1"
        [ -n "${EXAMPLE:-}" ] || through 3307 -e "DO SLEEP(0.1)"
    done 2>>"$LS_WORK/errors"
}
# A node that is the writer before and after another is, was so at the same time. Also notes the least number of members.
watch() {
    local first other
    while [ ! -e "$LS_WORK/enough" ]; do
        read -r first other _ <<<"$(health_writer | xargs)"
        [ -z "$other" ] || ! health_is "$first" /writer 200 || echo "two writers: $first $other" >>"$LS_WORK/errors"
        sleep 0.2
    done
}
: >"$LS_WORK/errors"
short_sessions a &
clients=$!
short_sessions b &
clients="$clients $!"
watch &
clients="$clients $!"

say "  switchover"
expect "an unknown node is refused" ctl_exits 4 1 switchover db9
expect "so is no node" ctl_exits 2 1 switchover
expect "a dry run" ctl_exits 0 1 switchover node3 --dry-run
expect "changes nothing" wait_until 10 writer_is 1
through 3306 -e "BEGIN; INSERT INTO t.k VALUES ('long'); DO SLEEP(4); COMMIT" 2>>"$LS_WORK/errors" &
long=$!
pooled() { through "$@" --skip-reconnect; }
SESSION_CLIENT=pooled session_open pool 3306
must session pool "DO 1"
for to in 2 3; do
    expect "to node$to" ctl_exits 0 1 switchover "node$to"
    expect "which is the writer when the command returns" eventually writer_is $to
    [ -n "${EXAMPLE:-}" ] || expect "and gets the new sessions" wait_until 10 uses "node$to"
done
expect "a transaction that was open on the first writer commits" wait "$long"
[ -n "${EXAMPLE:-}" ] || ! has_patches || expect "a pool's idle connection to it is closed" eval "session pool 'DO 1' | grep -q ERROR"
session_close pool

say "  restart on all nodes at once"
log_mark 1 2 3
pids=
for i in 1 2 3; do
    managing $i restart >"$LS_WORK/restart$i" 2>&1 &
    pids="$pids $!"
done
for pid in $pids; do expect "it succeeds" eval "wait $pid || ! cat '$LS_WORK'/restart?"; done
follow_pids
expect_same "each server was started once" 1.2.3. "$(sort "$LS_WORK/starts" | tr '\n' .)"
for i in 1 2 3; do
    expect "node$i was never alone" eval "log_adds $i 'memb_num = 2' && ! log_adds $i 'primary = yes.*memb_num = 1'"
    expect "and is in rotation" health_is $i / 200
done
expect "the writer is where it was put" eventually writer_is 3

touch "$LS_WORK/enough"
# shellcheck disable=SC2086 # several
wait $clients
expect_silent "no client had an error, and there was never a second writer" sed '/^WARNING: option --ssl/d' "$LS_WORK/errors"
! grep -q ERROR "$LS_WORK/errors" || sed 's/^/    haproxy| /' "$LS_WORK/haproxy/log"
expect "every acknowledged row is there" eval 'nothing_lost a 1 t.k && nothing_lost b 2 t.k'
