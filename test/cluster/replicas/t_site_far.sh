# shellcheck shell=bash
# A switchover between sites that are 80 ms apart, under writes on all nodes: no client is left in doubt, /writer moves,
# and a reporting replica stays one. It prints how long the writes stopped.
FIRST="1 2 3" STANDBY="4 5 6"
. "$(dirname "$0")/replicas/site.sh"
test_begin
ways=()
for i in 1 2 3 4 5; do
    for k in $(seq $((i + 1)) 6); do ways+=($((i <= 3 && k > 3 ? 40000 : 50))); done
done
must spaces_make_far 6 "$(IFS=, && echo "${ways[*]}")"
must sites_prepare
must sites_launch
must ctl_exits 0 3 role --replica node3 --yes
must roles_become "1 2" "3 4 5 6"
for i in $ALL; do must health_start "$i"; done
writer_is_among() {
    local i found=()
    for i in $ALL; do ! health_is "$i" /writer 200 || found+=("$i"); done
    [ "${#found[@]}" = 1 ] && [[ $1 = *"${found[0]}"* ]]
}

# switch NAME SITE VOTERS REPLICAS
switch() {
    # shellcheck disable=SC2086 # a list
    must writers_start "$1" $ALL
    expect "the switchover to $2" ctl_exits 0 1 switchover --site "$2" --yes
    expect "moves /writer there" wait_until 10 writer_is_among "$3"
    expect "and the votes" roles_become "$3" "$4"
    expect "writes go on" load_grows "$1"
    writers_stop "$1"
    say "    writes stopped for $(writers_gap "$1") ms"
    expect "clients were only ever refused by replicas" only_lines '^replica ' "$LS_WORK/load.$1.errors"
    expect "no acknowledged row is lost" nothing_lost "$1" "${3%% *}" t.k
    expect "no refused row is there" nothing_invented "$1" "${3%% *}"
}
switch there b "4 5 6" "1 2 3"
expect "DDL runs in the new site" sql 5 "ALTER TABLE t.k COMMENT 'b'"
switch back default "1 2" "3 4 5 6"
expect "all nodes have the same rows" tables_equal "$ALL" t.k
