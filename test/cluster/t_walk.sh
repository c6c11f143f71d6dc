# A seeded walk of joins, removals, new addresses, edited lists, restarts and outages, by the commands and their printed advice
# alone. After each step the cluster is healthy, and every node has every acknowledged row.
#   WALK_SEED=N repeats a walk; WALK_STEPS=N sets its length.
# shellcheck source=test/cluster/machines.sh
. "$(dirname "$0")/machines.sh"
test_begin
HOSTS=5
: "${WALK_SEED:=1}" "${WALK_STEPS:=12}"
RANDOM=$WALK_SEED
say "WALK_SEED=$WALK_SEED"
must hosts_make $HOSTS
must cp -a "$LS_WORK/db1/var/lib/mysql" "$LS_WORK/installed-data"

members=(1) # those that run
away=''     # one more, which is stopped
next_address=100

# These set `picked`, because a subshell would draw other numbers.
pick() { picked=${*:RANDOM % $# + 1:1}; }
pick_member() { pick "${members[@]}"; }
leave_out() { mapfile -t members < <(printf '%s\n' "${members[@]}" | grep -vx "$1"); }

# ---- the oracle ----

# Each attempt has a key of its own, and only an acknowledged one is recorded.
write_rows() {
    local n=0 i
    while [ ! -e "$LS_WORK/enough" ]; do
        for i in "${members[@]}"; do
            n=$((n + 1))
            ! on "$i" timeout 5 mariadb -e "INSERT INTO walk.k VALUES ('$1-$n')" 2>/dev/null || echo "$1-$n"
        done
        sleep 0.2
    done >>"$LS_WORK/acknowledged"
}

has_every_row() {
    query "$1" "SET wsrep_sync_wait=1; SELECT id FROM walk.k" 2>/dev/null | sort >"$LS_WORK/found" &&
        [ -s "$LS_WORK/found" ] && [ -z "$(sort "$LS_WORK/acknowledged" | comm -23 - "$LS_WORK/found")" ]
}

is_synced() { on "$1" lockstepctl wait --synced --timeout 180 >/dev/null </dev/null; }

has_size() { [ "$(query "${members[0]}" "SHOW STATUS LIKE 'wsrep_cluster_size'" | cut -f 2)" = "$1" ]; }

check() {
    local i
    for i in "${members[@]}"; do
        must wait_until 180 is_synced "$i" 2>/dev/null
        must has_every_row "$i"
    done
    [ -n "$away" ] || must turns_healthy "${members[0]}"
    must wait_until 60 has_size ${#members[@]}
}

# ---- the steps; one that does not apply fails before it does anything ----

reinstall() {
    machine_kill "$1" && find "$LS_WORK/db$1"/{etc,var/lib} -mindepth 1 -delete &&
        cp -a "$LS_WORK/installed-data" "$LS_WORK/db$1/var/lib/mysql" && host_boot "$1"
}

step_join() {
    local i spare=() joiner inviter
    for i in $(seq $HOSTS); do [[ " ${members[*]} $away " = *" $i "* ]] || spare+=("$i"); done
    [ ${#spare[@]} -gt 0 ] || return 1
    pick "${spare[@]}" && joiner=$picked && pick_member
    inviter=$picked && pick reinstalled "as it is"
    say "  db$inviter invites db$joiner, $picked"
    [ "$picked" != reinstalled ] || must reinstall "$joiner"
    must runs 0 "$joiner" join --yes "$(invitation "$inviter")"
    members+=("$joiner")
}

step_remove() {
    local gone
    [ ${#members[@]} -ge 3 ] || return 1
    pick_member && gone=$picked && leave_out "$gone" && pick running stopped dead
    say "  db$gone is removed, $picked"
    case $picked in
    stopped) must server_down "$gone" ;;
    dead) must machine_kill "$gone" && must host_boot "$gone" ;;
    esac
    pick_member
    must eventually runs 0 "$picked" remove "db$gone" --yes
    ! has_no_server "$gone" || must server_launch "$gone" # its next boot
}

step_move() {
    local node
    pick_member && node=$picked && pick stopped rebooted running
    say "  db$node gets a new address, $picked"
    case $picked in
    stopped) must server_down "$node" ;;
    rebooted) must machine_kill "$node" && must host_boot "$node" ;;
    esac
    must readdress "$node" $((next_address++))
    [ "$picked" != rebooted ] || must server_launch "$node"
    must runs 0 "$node" move --yes
}

step_edit() {
    local node
    pick_member && node=$picked && pick "${LS_HOST[$node]}" "$LS_NET.99" "$LS_NET.$((RANDOM % HOSTS + 1)),${LS_HOST[$node]}"
    say "  db$node lists $picked"
    must edit_list "$node" "$picked"
}

step_restart() {
    [ ${#members[@]} -ge 3 ] && [ -z "$away" ] || return 1
    pick_member
    say "  db$picked restarts"
    must runs 0 "$picked" restart --yes
}

step_away() {
    if [ -n "$away" ]; then
        say "  db$away returns"
        must server_launch "$away"
        members+=("$away") && away=''
    else
        [ ${#members[@]} -ge 3 ] || return 1
        pick_member && away=$picked && leave_out "$away"
        say "  db$away stays away"
        must server_down "$away"
    fi
}

step_outage() {
    local i
    say "  all lose power"
    for i in "${members[@]}"; do must machine_kill "$i"; done
    for i in "${members[@]}"; do must host_boot "$i" && must server_launch "$i"; done
}

# take STEP...: the first that applies, while rows are written.
take() {
    local step writer
    rm -f "$LS_WORK/enough"
    write_rows $((++taken)) &
    writer=$!
    for step; do ! "step_$step" || break; done
    touch "$LS_WORK/enough"
    wait $writer
    check
}

taken=0
must server_up 1
must query 1 "CREATE DATABASE walk; CREATE TABLE walk.k (id VARCHAR(20) PRIMARY KEY); INSERT INTO walk.k VALUES ('first')"
must runs 0 1 init production
take join
take join
for _ in $(seq "$WALK_STEPS"); do
    pick join join remove remove move move edit edit restart away outage outage
    take "$picked" join outage
done
[ -z "$away" ] || take away
take outage
expect "rows were acknowledged on the way" test "$(wc -l <"$LS_WORK/acknowledged")" -gt "$taken"
expect "the nodes are equal" runs 0 "${members[0]}" verify
say "  $(wc -l <"$LS_WORK/acknowledged") acknowledged rows"
