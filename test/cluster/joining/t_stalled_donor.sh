# A stall is part of a member's state: a joiner takes the writer rather than a stalled donor, and status needs no login on that node.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/apply_again.sh"
. "$(dirname "$0")/lib/digests.sh"
[ "${PATCHES:-}" != no ] || test_skip "a node without patches leaves where this one stalls"
test_begin
must cluster_start_with_tmpdirs
must sql 1 "CREATE DATABASE t; CREATE TABLE t.b (id INT PRIMARY KEY, b LONGBLOB)"
must tables_equal "1 2 3" t.b
must sql 1 "CREATE USER local@localhost$IDENTIFIED; GRANT ALL ON *.* TO local@localhost"
must verdict 2 >/dev/null # or that comparison would report the locked account
must sql 2 "SET wsrep_on=OFF; ALTER USER local@localhost ACCOUNT LOCK"

# status_exits CODE: on node1, with an account that node2 refuses.
status_exits() { ctl_exits "$1" 1 status --json --user=local; }
sees_stall() { status_exits 1 && ctl_json 'any(p["node"] == "node2" and "is stalled" in p["text"] for p in j["problems"] if p.get("node"))'; }
sees_none() { status_exits 0 && ctl_json 'not any(n.get("stalled") for n in j["nodes"])'; }

run_short "INSERT INTO t.b VALUES (1, $LARGE)" 2
must wait_until 30 is_stalled 2
expect "status reports the stall" wait_until 10 sees_stall
expect "  without a login there" ctl_json 'any(n["name"] == "node2" and n.get("stalled") and not n["sql"] for n in j["nodes"])'

must node_stop 3
must unlink_caches 1 3
must rm "$(node_dir 3)/data/grastate.dat"
log_mark 1
node_launch 3
must wait_until 60 log_adds 1 "Selected .* as donor"
expect "the joiner chooses the writer" log_adds 1 "Selected [0-9.]* .node1."
log_adds 1 "Selected [0-9.]* .node1." || must enlarge 2
must node_wait 3 90
expect "and is Synced while the other node is stalled" is_stalled 2

must enlarge 2
expect "all nodes have the row" tables_equal "1 2 3" t.b
expect "the end of the stall is published too" wait_until 30 sees_none
