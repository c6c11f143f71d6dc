# shellcheck shell=bash
# lockstepctl test-server finds by behaviour that a server breaks a guarantee, although it has every symbol. It refuses what is no
# server, and leaves nothing behind after Ctrl-C.
# shellcheck source=test/cluster/server/test_server.sh
. "$(dirname "$0")/server/test_server.sh"
test_server_begin

must server_with stub thr_set_sync_wait_callback
expect "a server in which one function does nothing fails" tests 1 "$unpacked" --json --only=replace --only=rollback
if is_known_build; then
    expect "  by its behaviour, and only where it matters" ctl_json "[(g['name'], g['result'], g['missing']) for g in j['guarantees']] ==
        [('rollback', 'holds', None), ('replace', 'fails', None)] and 'different tables' in j['guarantees'][1]['detail']"
else
    expect "  at the self-check" ctl_json "all(g['result'] == 'fails' and 'before_sync_wait' in g['missing'] for g in j['guarantees'])"
fi
expect "  and nothing is left" left_nothing

expect "an unknown guarantee is refused" tests 2 --only=nothing
expect "  with the names" ctl_said "Choose from: unpatched rollback answers"
expect "so is a folder without a server" tests 2 "$LS_WORK/tmp"
expect "and another program" tests 2 /bin/true
must rm "$unpacked/usr/bin/mariadb-install-db"
expect "and a server without its other files" tests 2 "$unpacked"
expect "  which is said" ctl_said "no mariadb-install-db belongs to"

# A background job of a script ignores SIGINT.
TMPDIR=$LS_WORK/lab env --default-signal=INT "$(ctl_program)" test-server --only=gtid >"$LS_WORK/out" 2>&1 &
command=$!
listeners() { ss -Hltnp | grep -Ef <(pgrep -f "$LS_WORK/lab/|TCP-LISTEN.*bind=127" | sed 's/.*/pid=&,/'); }
runs_script() { pgrep -f "wsrep_sst_mariabackup.*$LS_WORK/lab/" >/dev/null; }
must wait_until 120 runs_script
expect_same "the nodes listen on loopback alone" 127.0.0.1 "$(listeners | awk '{ sub(/:[0-9]+$/, "", $4); print $4 }' | sort -u)"
[ "$(id -u)" != 0 ] || expect_same "  and run as nobody" nobody "$(ps -o user= -p "$(pgrep -d , -f "mariadbd --defaults-file=$LS_WORK/lab/")" | sort -u)"
kill -INT $command
wait $command
expect_same "Ctrl-C ends it" 130 $?
expect "  with its servers, their scripts and their files" left_nothing
