# shellcheck shell=bash
# Asks each node's /writer all the time from beside it, and judges the answers.

writers_watch() {
    local i
    for i in 1 2 3; do
        (into_space $i setsid /usr/bin/python3 "$LS_ROOT/test/cluster/programs/one_writer.py" ask "$(node_host $i)" "$(node_health_port $i)" "$LS_WORK/writer$i" 9>&-) &
        # shellcheck disable=SC2034 # for scripts/lib
        LS_PID["ask$i"]=$!
        disown $!
    done
}

# writers_judged [SINCE]: the count of answers, of moves and of times with two writers, and the longest time without one in ms.
writers_judged() { /usr/bin/python3 "$LS_ROOT/test/cluster/programs/one_writer.py" judge "${1:-0}" "$LS_WORK"/writer?; }
writers_now() { /usr/bin/python3 -c 'import time; print(time.monotonic())'; }
has_writer() { [ -n "$(health_writer)" ]; }
