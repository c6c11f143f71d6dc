#!/bin/bash
# Rounds of two faults at a time on three nodes, under a light load of rows and DDL: SSTs by each method and transport, kills,
# `lockstepctl recover`, and migrations to Galera and back. After each round all nodes must be Synced, `lockstepctl verify` must
# find them equal, and each must have every acknowledged row, table and column. The first finding ends the storm.
#   test/cluster/fault_storm.sh [MINUTES [SEED]]     30 minutes and a random seed by default
#   STORM_ROUNDS="rebuild migration"                 only these kinds of round
# A seed repeats the choices, but not the timing.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/ctl.sh
. "$(dirname "$0")/ctl.sh"
# shellcheck source=test/cluster/migrate.sh
. "$(dirname "$0")/migrate.sh"
minutes=${1:-30}
seed=${2:-$RANDOM}
[[ $minutes =~ ^[0-9]+$ && $seed =~ ^[0-9]+$ ]] || die "usage: $0 [MINUTES [SEED]]"
read -ra kinds <<<"${STORM_ROUNDS:-rebuild rebuild rebuild kills loss migration}"
START_TIMEOUT=180
NODE_CNF=loose-plugin-wsrep-provider=ON

# ---- choices; never in a subshell, which would not advance the generator ----

pick() { picked=${*:RANDOM % $# + 1:1}; }
pause_up_to() { pick $(seq 0 $(($1 * 10))) && sleep "$((picked / 10)).$((picked % 10))"; }

# Gives the three nodes the roles a, b and c.
cast() {
    pick "1 2 3" "1 3 2" "2 1 3" "2 3 1" "3 1 2" "3 2 1"
    read -r a b c <<<"$picked"
}

# ---- the load and its oracle ----

acknowledged() { timeout 20 mariadb --no-defaults -u root --socket="$(node_dir "$1")/sock" -e "$2" >/dev/null 2>&1; }

write_rows() {
    local i=0
    while [ -e "$LS_WORK/storm" ]; do
        i=$((i + 1))
        acknowledged $((i % 3 + 1)) "INSERT INTO t.k VALUES ('row $i')" && echo "row $i"
        sleep 0.1
    done >>"$LS_WORK/acknowledged"
}

# Galera's own SST is not safe beside DDL, so none is sent while the file `galera` exists.
write_ddl() {
    local i=0 node
    while [ -e "$LS_WORK/storm" ]; do
        sleep 0.3
        [ ! -e "$LS_WORK/galera" ] || continue
        i=$((i + 1))
        node=$((i % 3 + 1))
        case $((i % 5)) in
        0) acknowledged "$node" "CREATE TABLE IF NOT EXISTS t.w$((i / 500)) (id INT PRIMARY KEY);
            ALTER TABLE t.w$((i / 500)) ADD c$i TINYINT" && echo "column c$i" ;;
        1) acknowledged "$node" "DROP TABLE IF EXISTS t.s$((i % 7)); CREATE TABLE t.s$((i % 7)) (PRIMARY KEY (id)) SELECT $i AS id;
            CREATE OR REPLACE TABLE t.r$((i % 7)) (PRIMARY KEY (id)) SELECT $i AS id UNION ALL SELECT $((i - i % 4))" ;;
        2) acknowledged "$node" "ALTER TABLE t.a FORCE, ALGORITHM=COPY" ;;
        3) acknowledged "$node" "CREATE DATABASE d$((i % 4))" || acknowledged "$node" "DROP DATABASE d$((i % 4))" ;;
        4) [ $((i % 20)) = 4 ] && acknowledged "$node" "CREATE TABLE t.n$i (id INT PRIMARY KEY)" && echo "table n$i" ;;
        esac
    done >>"$LS_WORK/acknowledged"
}

has_all_acknowledged() {
    sort -u "$LS_WORK/acknowledged" >"$LS_WORK/wanted"
    sql "$1" "SET wsrep_sync_wait=15; SELECT k FROM t.k;
        SELECT CONCAT('table ', table_name) FROM information_schema.tables WHERE table_schema = 't';
        SELECT CONCAT('column ', column_name) FROM information_schema.columns WHERE table_schema = 't'" | sort >"$LS_WORK/found"
    [ -s "$LS_WORK/wanted" ] && ! comm -23 "$LS_WORK/wanted" "$LS_WORK/found" | head | sed "s/^/    node$1 has lost /" | grep .
}

# Exit code 3 means that DDL kept a table from being compared.
are_equal() {
    local code=0
    ctl 1 verify >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err" || code=$?
    [ "$code" != 3 ] || { : >"$LS_WORK/galera" && sleep 2 && ctl_exits 0 1 verify && rm "$LS_WORK/galera" && return 0; }
    [ "$code" = 0 ] || ctl_show
    [ "$code" = 0 ]
}

# ---- faults ----

all_synced() { for i in 1 2 3; do node_is_synced "$i" && cluster_has_size "$i" 3 || return 1; done; }

# As a service manager does, starts every server that has exited: a joiner aborts when its SST fails.
heal() {
    local i deadline=$((SECONDS + START_TIMEOUT))
    until all_synced; do
        [ "$SECONDS" -lt "$deadline" ] || return 1
        for i in 1 2 3; do node_alive "$i" || { node_kill "$i" && node_launch "$i"; }; done
        sleep 1
    done
}

tell() { say "  $((SECONDS - start)) s: $*"; }
crash() { tell "node$1 is killed" && node_kill "$1"; }

# The node loses its disk, and is configured for some method and transport.
lose_disk() {
    pick rsync mariabackup mariabackup
    SST=$picked
    pick script group
    NODE_OPTIONS=sst.transport=$picked
    tell "node$1 loses its disk; its SST is by $SST over the transport $picked"
    node_kill "$1"
    crash_count "$1"
    cp "$(node_log "$1")" "$LS_WORK/old.log"
    node_wipe "$1" && cat "$LS_WORK/old.log" >"$(node_log "$1")"
}

round_rebuild() {
    local limit=15
    lose_disk "$a" && wait_until 60 cluster_has_size "$b" 2 || return 1
    [ "$SST" = mariabackup ] || limit=3
    log_mark "$a"
    node_launch "$a" "--wsrep-sst-donor=node$b,"
    wait_until 60 log_adds "$a" 'requested state transfer' || return 1
    pause_up_to "$limit"
    pick "$a" "$b" "$c" none
    [ "$picked" = none ] || crash "$picked"
    pause_up_to 5
}

round_kills() {
    crash "$a"
    pause_up_to 2
    crash "$b"
    pick "$c" none none
    [ "$picked" = none ] || crash "$picked"
    pause_up_to 3
}

on() { "$(ctl_program)" --defaults-file="$(node_dir "$1")/my.cnf" --socket="$(node_dir "$1")/sock" --user=app "${@:2}" </dev/null; }

# Once the first loss has made a view, the survivor holds every acknowledged commit. A storm has few such rounds, so they
# take turns between a running and a stopped survivor.
round_loss() {
    lose_disk "$a" && wait_until 60 cluster_has_size "$c" 2 && lose_disk "$b" || return 1
    losses=$((${losses:-0} + 1))
    if ((losses % 2)); then
        wait_until 60 not_primary "$c" && tell "recover on the running node$c" && exits_with 0 on "$c" recover --yes
    else
        crash "$c" && tell "recover on the stopped node$c" && exits_with 0 on "$c" recover --yes --start-command= &&
            node_start "$c" --wsrep-new-cluster
    fi
}

# switch_to PROVIDER: the nodes after the first may crash in place of stopping, and one may be started before it is switched.
switch_to() {
    local i position isolated options rebuilds=" "
    tell "migration to $1, with node$a first"
    ctl_exits 0 "$a" migrate fence --to "$1" --yes --json --state="$LS_WORK/migrate.json" || return 1
    read -r position isolated < <(python3 -c 'import json, sys; j = json.load(sys.stdin); print(j["position"], j["isolated"])' \
        <"$LS_WORK/ctl.out")
    for i in "$c" "$b" "$a"; do
        pick stop stop crash
        if [ "$picked" = crash ] && [ "$isolated" = True ] && { [ "$1" = galera ] || [ "$i" != "$a" ]; }; then
            crash "$i"
            [ "$1" = galera ] || rebuilds+="$i "
        else
            node_stop "$i" || return 1
        fi
    done
    if [ "$1" = galera ] && ((RANDOM % 2)); then
        tell "node$b and node$c are started as they are"
        node_launch "$b" && node_launch "$c" && ends_within 60 "$b" && ends_within 60 "$c" || return 1
    fi
    for i in "$a" "$b" "$c"; do
        options=()
        [ "$isolated" = False ] || options+=(--position "$position")
        [[ $rebuilds != *" $i "* ]] || options+=(--rebuild)
        if [ "$i" = "$a" ]; then
            run_switch "$i" "$1" "${options[@]}" --bootstrap && node_start "$i" --wsrep-new-cluster
        else
            run_switch "$i" "$1" "${options[@]}" && node_start "$i"
        fi || return 1
    done
    migrate 0 verify
}

round_migration() {
    local i
    : >"$LS_WORK/galera"
    switch_to galera && pause_up_to 3 && cast && wait_until 60 all_synced && switch_to lockstep && rm "$LS_WORK/galera" || return 1
    for i in 1 2 3; do sed -i 's/^innodb-flush-log-at-trx-commit=1/innodb-flush-log-at-trx-commit=0/' "$(node_dir "$i")/my.cnf"; done
}

# ---- the storm ----

test_begin
SST=mariabackup
must cluster_start 3
must keys_table 1 t.k
must sql 1 "CREATE TABLE t.a (PRIMARY KEY (id)) SELECT seq AS id, MD5(seq) AS v FROM t.seq_1_to_500"
say "  seed $seed, provider $PROVIDER"
RANDOM=$seed
start=$SECONDS
: >"$LS_WORK/storm"
write_rows 9>&- &
writers=($!)
write_ddl 9>&- &
writers+=($!)
trap 'code=$?; rm -f "$LS_WORK/storm"; (exit "$code"); test_end' EXIT

round=0
while [ "$LS_FAULTS" = 0 ] && { [ "$round" = 0 ] || [ $((SECONDS - start)) -lt $((minutes * 60)) ]; }; do
    round=$((round + 1))
    cast
    pause_up_to 3
    pick "${kinds[@]}"
    tell "round $round: $picked"
    must "round_$picked"
    must heal
    expect "round $round: verify finds the nodes equal" are_equal
    for node in 1 2 3; do expect "round $round: node$node has all that was acknowledged" has_all_acknowledged "$node"; done
done
rm "$LS_WORK/storm"
wait "${writers[@]}"
expect "at the end, verify finds the nodes equal" ctl_exits 0 1 verify
for node in 1 2 3; do expect "and node$node has all that was acknowledged" has_all_acknowledged "$node"; done
say "  seed $seed: $round rounds; acknowledged:$(cut -d ' ' -f 1 "$LS_WORK/acknowledged" | sort | uniq -c | awk '{ printf " %s %ss", $1, $2 }')"
