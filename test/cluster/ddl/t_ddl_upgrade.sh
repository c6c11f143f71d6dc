# A cluster of the previous release is upgraded node by node, and its format is raised, while every running node sends DDL of each kind.
# shellcheck shell=bash source=test/cluster/lib/upgrades.sh
. "$(dirname "$0")/lib/upgrades.sh"
test_begin
cluster_of_release $PREVIOUS
must sql 1 "CREATE DATABASE d"

# rounds NODE: plain, held, refused and idle statements, until it is told to end. Each round leaves a table, a view and an account.
rounds() {
    local name
    until [ -e "$LS_WORK/enough$1" ]; do
        name=n$1_$(wc -l <"$LS_WORK/rounds$1")
        sql "$1" "USE d; CREATE TABLE $name (i INT PRIMARY KEY); CREATE TABLE IF NOT EXISTS $name (x INT); INSERT INTO $name VALUES (1);
            ALTER TABLE $name ADD k INT; CREATE VIEW v$name AS SELECT 1; CREATE USER $name; GRANT SELECT ON $name TO $name" || return 1
        refused 1099 "$1" "LOCK TABLES d.$name READ; TRUNCATE d.$name" || return 1
        echo "$name" >>"$LS_WORK/rounds$1"
    done
}
declare -A sender
begin() {
    rm -f "$LS_WORK/enough$1"
    touch "$LS_WORK/rounds$1"
    rounds "$1" &
    sender[$1]=$!
}
end() { touch "$LS_WORK/enough$1" && wait "${sender[$1]}"; }
has_more_than() { [ "$(wc -l <"$LS_WORK/rounds$1")" -gt "$2" ]; }
all_go_on() { for i in 1 2 3; do wait_until 60 has_more_than $i "$(($(wc -l <"$LS_WORK/rounds$i") + 1))" || return 1; done; }
objects() {
    sql "$1" "SET wsrep_sync_wait = 15; SELECT COUNT(*) FROM information_schema.columns WHERE table_schema = 'd' AND column_name = 'k';
        SELECT COUNT(*) FROM information_schema.views WHERE table_schema = 'd'; SELECT COUNT(*) FROM mysql.tables_priv WHERE db = 'd';
        SELECT COUNT(*) FROM ($(sed 's/.*/SELECT i FROM d.&/; 1!s/^/UNION ALL /' "$LS_WORK"/rounds[123])) AS kept" | paste -sd ' '
}

for node in 1 2 3; do begin $node; done
for node in 1 2 3; do
    expect "before node$node is upgraded, DDL goes on on all nodes" all_go_on
    expect "  and each of its statements has ended as it should" end $node
    must node_stop $node
    log_mark $node
    must node_start $node
    expect "  it returns by IST" came_back_by_ist $node
    begin $node
done
must all_go_on
must raise 1 11
expect "DDL goes on at format 11" all_go_on
for node in 1 2 3; do expect "each statement of node$node has ended as it should" end $node; done
n=$(cat "$LS_WORK"/rounds[123] | wc -l)
for node in 1 2 3; do expect_same "node$node has everything once, and nothing that was refused" "$n $n $n $n" "$(objects $node)"; done
