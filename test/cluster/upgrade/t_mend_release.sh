# The manual's steps find and mend what release 0.5.0 has really done to a cluster: a commit that a vote has discarded, and orphans
# after a copying ALTER.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/discarded.sh
. "$(dirname "$0")/lib/discarded.sh"
NODE_OPTIONS+="ddl.build_min_size=0;"
release=7bb769e1
without_read_wait
test_begin
must "$LS_ROOT/scripts/build-release" $release
must install -m 644 "$LS_ROOT/build/releases/$release/liblockstep.so" "$LS_WORK/$release.so"
old=--wsrep-provider=$LS_WORK/$release.so
must cluster_prepare 3
must node_start 1 "$old" --wsrep-new-cluster
for i in 2 3; do must node_start $i "$old"; done
ask() { sql "$1" "SET wsrep_sync_wait = 1; USE shop; $2"; }

say "  0.5.0 discards a commit"
must sql 1 "CREATE DATABASE shop; USE shop; CREATE TABLE held (id INT PRIMARY KEY);
    CREATE TABLE booking (id INT PRIMARY KEY, room INT, s DATE, e DATE, PERIOD FOR p (s, e), UNIQUE (room, p WITHOUT OVERLAPS));
    INSERT INTO booking VALUES (1, 7, '2030-01-01', '2030-01-09')"
must tables_equal "1 2 3" shop.booking
for i in 1 2; do must session_open "lock$i" $i && session "lock$i" "LOCK TABLES shop.held WRITE"; done
must sql 3 "USE shop; BEGIN; INSERT INTO held VALUES (1); DELETE FROM booking; COMMIT;
    INSERT INTO booking VALUES (2, 7, '2030-01-03', '2030-01-05')"
for i in 1 2; do must wait_until 30 log_says $i "Duplicate entry"; done
for i in 1 2; do session_close "lock$i"; done
must wait_until 30 is_out 3
must node_stop 3
must node_start 3 "$old"
expect_same "the acknowledged booking is lost" 0 "$(ask 3 "SELECT COUNT(*) FROM booking")"

say "  0.5.0 leaves orphans"
must sql 1 "USE shop; CREATE TABLE \`order\` (a INT, b INT, PRIMARY KEY (a, b)) SELECT seq AS a, 1 AS b FROM seq_1_to_9000;
    CREATE TABLE line (id INT PRIMARY KEY, a INT, b INT, FOREIGN KEY (a, b) REFERENCES \`order\` (a, b) ON DELETE CASCADE)
        SELECT a AS id, a, b FROM \`order\`; INSERT INTO line VALUES (0, NULL, NULL)"
orphans() { ask "$1" "SELECT COUNT(*) FROM line WHERE a NOT IN (SELECT a FROM \`order\`)"; }
deletes() {
    local id
    for ((id = $1; id < $1 + 1000; id++)); do
        [ ! -e "$LS_WORK/stop" ] || break
        echo "DELETE FROM shop.\`order\` WHERE a = $id;"
        sleep 0.02
    done
}
writers=()
for i in 1 2 3 1 2 3; do
    deletes $((${#writers[@]} * 1000 + 1)) | client $i --force 2>/dev/null &
    writers+=($!)
done
nodes_differ() {
    sql 1 "ALTER TABLE shop.line FORCE, ALGORITHM=COPY" && [ "$(for i in 1 2 3; do orphans $i; done | sort -u | wc -l)" -gt 1 ]
}
must wait_until 60 nodes_differ
touch "$LS_WORK/stop"
wait "${writers[@]}"
for i in 1 2 3; do must node_stop $i; done
for i in 1 2 3; do node_launch $i; done
for i in 1 2 3; do must node_wait $i; done

# step NODE FILE HEADING REGEX: runs that command of the file's section, as root on the node's machine.
step() (
    node=$1
    # shellcheck disable=SC2317 # the steps call them
    {
        lockstepctl() { if [ "$1" = repair ]; then ctl "$node" "$@" --yes; else ctl "$node" "$@"; fi; }
        mariadb-binlog() { command mariadb-binlog --no-defaults "$@"; }
        mariadb() { (unset -f mariadb && client "$node" "$@"); }
    }
    command=$(sed -n "/^#* $3/,/^##/p" "$LS_ROOT/$2" | sed -n "/^ \{7\}$4/,/^ \{0,7\}\([^ ]\|\$\)/p" | sed -n '1p; /^ \{8\}/p' |
        sed "s/4711/${seqno:-}/g; s/db1/node${best:-}/")
    set -o pipefail
    cd "$LS_WORK" && [ -n "$command" ] && eval "$command"
)

say "  the steps for discarded commits"
expect "the first lists the commit" exits_with 0 step 1 docs/operating/older-releases.md "Commits that a vote" "lockstepctl log --discarded"
expect "with its rows" ctl_said "2030-01-03"
must ctl_exits 0 1 log --discarded --json
expect "and no other" ctl_json "j['node'] == 'node3' and j['failed'] and j['rows'] == 1"
seqno=$(jq .seqno "$LS_WORK/ctl.out")
expect "the second exports it" step 1 docs/operating/older-releases.md "Commits that a vote" "lockstepctl log export"
expect "and replays it" step 1 docs/operating/failures.md "A vote has discarded" mariadb-binlog
for i in 1 2 3; do expect_same "node$i has the booking" 2 "$(ask $i "SELECT id FROM booking")"; done

say "  the steps for orphans"
shown() { step "$1" docs/operating/older-releases.md "Orphans after an ALTER" "mariadb --table" | grep -cE '^\| +[0-9]'; }
must step 1 docs/operating/older-releases.md "Orphans after an ALTER" "mariadb -Nr"
for i in 1 2 3; do expect_same "the second shows the orphans of node$i" "$(orphans $i)" "$(shown $i)"; done
best=$(for i in 1 2 3; do echo "$(orphans $i) $i"; done | sort -n | sed -n '1s/.* //p')
expect "the third succeeds" exits_with 0 step 1 docs/operating/older-releases.md "Orphans after an ALTER" "lockstepctl repair"
expect "and the nodes are equal" tables_equal "1 2 3" shop.line
must ask 1 "DELETE FROM line WHERE a NOT IN (SELECT a FROM \`order\`)"
must tables_equal "1 2 3" shop.line
for i in 1 2 3; do expect_same "after the fourth, node$i shows none" 0 "$(shown $i)"; done
expect_same "and every order has its line" "$(ask 1 "SELECT COUNT(*) + 1 FROM \`order\`")" "$(ask 1 "SELECT COUNT(*) FROM line")"
