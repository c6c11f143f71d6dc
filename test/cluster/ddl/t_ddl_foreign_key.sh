# An ALTER TABLE that adds a foreign key begins on all nodes at once if its session is sure to have the privilege on the parent.
# Any other runs on its origin first, so that a refusal changes no node.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
[ "${PATCHES:-}" != no ] || test_skip "a node without patches holds all DDL"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE d; CREATE DATABASE other; CREATE TABLE other.parent (id INT PRIMARY KEY); USE d;
    CREATE TABLE parent (id INT PRIMARY KEY); CREATE TABLE child (id INT PRIMARY KEY);
    CREATE USER owner@localhost$IDENTIFIED, guest@localhost$IDENTIFIED; GRANT ALL ON d.* TO owner@localhost; GRANT ALL ON d.child TO guest@localhost"

keys_on() { sql "$1" "SELECT COUNT(*) FROM information_schema.referential_constraints WHERE constraint_schema = 'd'"; }
keys() { echo "$(keys_on 1) $(keys_on 2)"; }
add="ALTER TABLE child ADD FOREIGN KEY (id) REFERENCES"
is_denied() { grep -q '^ERROR 1142 ' <<<"$(client 1 --user="$1" -e "$2" d 2>&1)"; }

expect "a parent without a privilege is denied" is_denied guest "$add parent (id)"
expect "so is one in another database" is_denied owner "$add other.parent (id)"
must sql 1 "GRANT SELECT (id) ON d.parent TO guest@localhost"
expect "and one with a column's privilege" is_denied guest "$add parent (id)"
expect_same "  on all nodes" "0 0" "$(keys)"

# log_syncs ACCOUNT: the syncs of node1's write-set log for each such statement, rounded. A held one has a second entry, its clearance.
COUNT=10
log_syncs() {
    local tracer
    : >"$LS_WORK/strace"
    strace -f -y -e trace=fdatasync -o "$LS_WORK/syncs" -p "$(node_pid 1)" 2>"$LS_WORK/strace" &
    tracer=$!
    wait_until 20 grep -q attached "$LS_WORK/strace" && yes "$add parent (id);" | head -n $COUNT | client 1 --user="$1" d
    kill "$tracer"
    wait "$tracer"
    echo $(($(grep -c 'fdatasync(.*/lockstep-0' "$LS_WORK/syncs") / COUNT))
}
need strace
expect_same "the owner of the database needs no clearance" 1 "$(log_syncs owner)"
must sql 1 "GRANT SELECT ON d.parent TO guest@localhost"
expect "an account with a privilege on the parent alone does" test "$(log_syncs guest)" -ge 2
expect_same "all nodes have these keys at the OK" "$((2 * COUNT)) $((2 * COUNT))" "$(keys)"

# The session has the privileges that it had when it chose the database.
{
    echo "SELECT 1 FROM child;"
    echo "system touch $LS_WORK/connected"
    wait_until 60 test -e "$LS_WORK/revoked"
    echo "$add parent (id);"
} | client 1 --user=owner d &
owner=$!
must wait_until 60 test -e "$LS_WORK/connected"
must sql 2 "REVOKE ALL ON d.* FROM owner@localhost"
: >"$LS_WORK/revoked"
expect "a REVOKE does not reach an open session" wait "$owner"
expect_same "  on any node" "$((2 * COUNT + 1)) $((2 * COUNT + 1))" "$(keys)"
expect "but it does the next one" grep -q '^ERROR 1044 ' <<<"$(client 1 --user=owner -e "$add parent (id)" d 2>&1)"
