# shellcheck shell=bash
# lockstepctl verify during DDL, without privileges, with a node that hangs, and when it is frozen itself in the middle of
# its pause. It also passes with Galera as the PROVIDER.
# shellcheck source=test/cluster/lib/verify.sh
. "$(dirname "$0")/lib/verify.sh"
test_begin
must cluster_start 3
must busy_tables
must sql 1 "USE busy; CREATE TABLE a (id INT PRIMARY KEY) SELECT seq AS id FROM seq_1_to_200;
    CREATE TABLE b (id INT PRIMARY KEY) SELECT seq * 2 AS id FROM seq_1_to_100;
    CREATE USER reader@'%'$IDENTIFIED; GRANT SELECT, SHOW VIEW, TRIGGER, EVENT ON *.* TO reader@'%';
    CREATE USER blind@'%'$IDENTIFIED; GRANT SELECT ON busy.a TO blind@'%'"

expect "an account that only reads is enough on a quiet cluster" ctl_exits 0 1 verify --user reader
expect "one that sees only a part gets no success" ctl_exits 3 1 verify --user blind
expect "and learns what it lacks" ctl_said 'Grant it SELECT ON'
expect "but may compare that part" ctl_exits 0 1 verify --user blind busy.a
expect "a wrong password" ctl_exits 3 1 verify --password=wrong
expect "is named" ctl_said 'Access denied'
expect "one node is not enough" ctl_exits 3 1 verify --node "$(node_dir 1)/sock"
expect "nor is one node twice" ctl_exits 3 1 verify --node "$(node_dir 1)/sock" --node "127.0.0.1:$(node_port 1)"

must busy_start 1 2 3
repeat_start ddl 2 "RENAME TABLE busy.a TO busy.c, busy.b TO busy.a, busy.c TO busy.b; DO SLEEP(0.05);
    ALTER TABLE busy.hot ADD COLUMN x INT DEFAULT 1; CREATE TABLE busy.brief (id INT PRIMARY KEY); DO SLEEP(0.05);
    ALTER TABLE busy.hot DROP COLUMN x; TRUNCATE busy.queue; DROP TABLE busy.brief; DO SLEEP(0.05);"
# DDL without end may keep a table from being compared, but must never look like a difference.
no_difference() {
    ctl 1 verify --json --chunk-rows 20 --max-pause 30s "$@" >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err"
    ctl_json 'j["differences"] == [] and len(j["nodes"]) == 3'
}
for round in $(seq 15); do
    expect "no alarm during DDL, round $round" no_difference
done
load_stop ddl
must wait_until 30 ctl 1 verify --max-pause 30s

must alone 3 "UPDATE busy.hot SET n = 7 WHERE id = 2"
# undecided_or_found REASON ARG...: without a pause, the row is found only if the writers happen to rest.
undecided_or_found() {
    ! ctl 1 verify --json busy.hot "${@:2}" >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err" &&
        ctl_json "j['pauses'] == 0 and ([d['key'] for d in j['differences']] == ['2'] or '$1' in j['not_compared'][0]['reason'])"
}
expect "--max-pause 0 pauses nothing, and hides nothing" undecided_or_found 'max-pause is 0' --max-pause 0
expect "nor does an account that may not pause" undecided_or_found 'RELOAD' --user reader
must sql 1 "GRANT RELOAD ON *.* TO reader@'%'"
expect "nor one that lacks DROP" undecided_or_found 'DROP' --user reader
must sql 1 "GRANT DROP ON lockstepctl.* TO reader@'%'"
expect "the documented privileges are enough" ctl_exits 1 1 verify --user reader busy.hot --max-pause 30s

# Freezes verify over and over, until it is caught with the barrier in place.
barrier_waits() {
    [ -n "$(sql 1 "SELECT ID FROM information_schema.PROCESSLIST WHERE INFO LIKE 'DROP TABLE IF EXISTS%barrier%'
        AND STATE = 'Waiting for table metadata lock'")" ]
}
frozen_in_pause() {
    if ! pid_alive "${LS_PID[verify]:-0}"; then
        setsid "$(ctl_program)" --no-defaults --user=app --socket="$(node_dir 1)/sock" verify busy.hot --max-pause 5s \
            >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err" 9>&- &
        LS_PID[verify]=$!
    fi
    while kill -STOP "${LS_PID[verify]}" 2>/dev/null && pid_alive "${LS_PID[verify]}"; do
        barrier_waits && barrier_waits && return 0
        kill -CONT "${LS_PID[verify]}"
    done
    return 1
}
must wait_until 90 frozen_in_pause
expect "the servers end the pause of a frozen verify" writes_go_on 2
kill -CONT "${LS_PID[verify]}"
expect "which goes on afterwards" exits_with 1 wait "${LS_PID[verify]}"
unset 'LS_PID[verify]'
for i in 1 2 3; do load_stop "busy$i"; done
must wait_until 60 ctl_exits 1 1 verify --json
expect_same "the row is the only difference" "hot 2 n" "$(found)"

kill -STOP "$(node_pid 3)"
nodes=(--node "$(node_dir 1)/sock" --node "$(node_dir 2)/sock" --node "$(node_dir 3)/sock")
expect "a node that hangs makes the result incomplete" ctl_exits 3 1 verify --json "${nodes[@]}"
kill -CONT "$(node_pid 3)"
expect "and the other two are compared" \
    ctl_json 'j["result"] == "incomplete" and len(j["nodes"]) == 2 and len(j["nodes_left_out"]) == 1 and j["rows"] > 600'
