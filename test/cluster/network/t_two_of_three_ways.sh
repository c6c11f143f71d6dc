# Two of three nodes go down in every order and manner. One of them returns, by IST or by SST, and the two commit.
# shellcheck shell=bash source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
test_begin
must with_plugin
must cluster_start 3
must keys_table 1 t.k
count=0

commits() { sql "$1" "REPLACE INTO t.k VALUES ('$count')" 2>/dev/null; }
commit_one() { count=$((count + 1)) && wait_until 60 commits "$1"; }
down_by() { if [ "$1" = crash ]; then node_kill "$2"; else node_stop "$2"; fi; }
all_vote() { sql "$1" "SHOW STATUS LIKE 'lockstep_members'" | grep -qv 'learner\|Join'; }

# A rebuilt node's log begins at the commit cut, which follows the last commit a little later.
shorten_log() { sleep 2 && node_stop "$1" && node_wipe "$1" && node_start "$1" && wait_until 30 all_vote "$1"; }
lose_position() { printf 'uuid: 00000000-0000-0000-0000-000000000000\nseqno: -1\n' >"$(data_of "$1")/grastate.dat"; }

# round FIRST SECOND SURVIVOR HOW_FIRST HOW_SECOND RETURNING TRANSFER
round() {
    local first=$1 second=$2 survivor=$3 back=$1 away=$2 what="first: $4, second: $5, the $6 returns by $7"
    [ "$6" = first ] || back=$second away=$first
    must down_by "$4" "$first"
    must cluster_wait_size 2 "$second" "$survivor"
    for _ in 1 2 3; do must commit_one "$second"; done
    [ "$6 $7" != "first SST" ] || must shorten_log "$survivor"
    must commit_one "$second"
    must down_by "$5" "$second"
    [ "$5" = stop ] || must wait_until 60 not_primary "$survivor"
    [ "$6 $7" != "second SST" ] || must lose_position "$second"
    log_mark "$back"
    must node_start "$back"
    expect "$what: it commits" commit_one "$back"
    expect_same "  both have every commit" "$count $count" "$(rows "$back") $(rows "$survivor")"
    if [ "$7" = IST ]; then
        expect "  by IST" came_back_by_ist "$back"
    else
        expect "  by SST" log_adds "$back" "SST received:"
    fi
    must node_start "$away"
    must wait_until 30 all_vote "$survivor"
}

first=3
for transfer in SST IST; do
    for returning in first second; do
        for manners in "crash crash" "stop crash" "crash stop" "stop stop"; do
            # shellcheck disable=SC2086 # two words
            round "$first" $((first % 3 + 1)) $(((first + 1) % 3 + 1)) $manners "$returning" "$transfer"
            first=$((first % 3 + 1))
        done
    done
done
expect "all nodes have the same rows" tables_equal "1 2 3" t.k
