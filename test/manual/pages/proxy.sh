# The quick start's proxy on db6, with a connection pool, through a freeze of the writer, a reload, a pulled cable and a rolling restart.
must hosts_up 6
shell 6 "systemctl disable --now mariadb"
borrow quickstart.md "Quick start" 6 "apt install haproxy"
must all_synced 1 2 3
must ask 1 "CREATE USER app IDENTIFIED BY 'app'; GRANT ALL ON shop.* TO app;
    CREATE TABLE shop.counter (id INT PRIMARY KEY, n INT); INSERT INTO shop.counter VALUES (1, 0)"
must until_true on 6 mariadb -h 127.0.0.1 -u app -papp --skip-ssl --connect-timeout=10 -e "DO 1"
setsid nsenter "--net=/run/netns/${LS_SPACE[6]}" "$LS_ROOT/test/manual/application.py" >"$LS_WORK/requests" 2>&1 9>&- &
# shellcheck disable=SC2034 # the end of the test stops it
LS_PID['application']=$!
disown $!

# outcomes SINCE [CLIENTS]: of the requests that have ended after that time, with their clients.
outcomes() { awk -v since="$1" -v who="${2:-.}" '$1 > since && $2 ~ who { print $2, $4 }' "$LS_WORK/requests"; }
writer() { ask 1 "SHOW STATUS LIKE 'lockstep_writer_name'" | tr -dc 0-9; }
# settles EVENT: 10 s later, the whole pool commits on the writer, and no client anywhere else.
settles() {
    local since
    sleep 10
    since=$(date +%s.%N)
    sleep 2
    expect_same "$1: the pool commits on the writer" "pool1 pool2 pool3 pool4" "$(outcomes "$since" pool | sed -n "s/ db$2\$//p" | sort -u | xargs)"
    expect_silent "$1: and no client elsewhere" eval "outcomes $since | grep ' db[^$2]' || true"
    say "    $1: errors: $(outcomes "$BEGAN" | awk '$2 !~ /^db/ { print $2 }' | sort | uniq -c | awk '{ print $1 " of " $2 }' | paste -sd,);" \
        "longest request: $(awk -v since="$BEGAN" '$1 > since { print $3 }' "$LS_WORK/requests" | sort -n | tail -n 1) s"
    BEGAN=$(date +%s.%N)
}
BEGAN=0
sleep 3

former=$(writer)
shell "$former" "kill -STOP $(server_pid "$former"); sleep 1.5; kill -CONT $(server_pid "$former")"
has_moved() { [ "$(writer)" != "$former" ]; }
must until_true has_moved
settles "a freeze" "$(writer)"

reloaded=$BEGAN
section operating/load-balancers.md "Add or remove a node"
borrow operating/load-balancers.md "Choose a configuration" 6 "lockstepctl haproxy >"
step 6 "haproxy --runtime"
says "Already exists"
untested "disable server" "replace.sh runs it"
for _ in 1 2 3; do step 6 "systemctl reload haproxy"; done
settles "a reload" "$(writer)"
expect_same "no new client has failed, or reached another node" "single db$(writer)" "$(outcomes "$reloaded" single | sort -u)"

former=$(writer)
step 6 "systemctl reload haproxy"
must space_cut "$former"
writer() { ask $((former % 3 + 1)) "SHOW STATUS LIKE 'lockstep_writer_name'" | tr -dc 0-9; }
has_moved() { [[ $(writer) = [!"$former"] ]]; }
must until_true has_moved
settles "a reload and a pulled cable" "$(writer)"
must space_mend "$former"
must all_synced 1 2 3

restarted=$BEGAN began=$SECONDS
TOGETHER=1 rolling_restart 1 2 3
say "    the rolling restart has taken $((SECONDS - began)) s"
says "Waiting for . client connection"
settles "a rolling restart" "$(writer)"
expect_silent "it has cost no new client its connection" eval "outcomes $restarted single | grep -v ' db\| 1213\| 1020' || true"
is_healthy() { on 1 lockstepctl status >"$LS_WORK/output" 2>&1; }
expect "the cluster is healthy" eval "until_true is_healthy || ! show_output"
expect "every acknowledged commit has counted" \
    test "$(grep -c ' db' "$LS_WORK/requests")" -le "$(ask 1 "SET wsrep_sync_wait = 1; SELECT n FROM shop.counter")"
