# DML on MyISAM and Aria tables is replicated as a statement, before the server has checked locks and column privileges.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
other_engines keep
test_begin
NODE_CNF="wsrep-mode=REPLICATE_MYISAM,REPLICATE_ARIA"
must cluster_start 3
must sql 1 "CREATE DATABASE d; CREATE USER u@localhost$IDENTIFIED; CREATE TABLE d.secret (i INT PRIMARY KEY)"

sums() { for node in 1 2 3; do sql $node "SET wsrep_sync_wait = 15; SELECT SUM(n + s) FROM d.$1"; done | paste -sd ' '; }
denied() { grep -q "^ERROR $1 " <<<"$(client 1 --user=u -e "$2" d 2>&1)"; }

for t in MyISAM Aria; do
    must sql 1 "CREATE TABLE d.$t (id INT PRIMARY KEY, n INT, s INT) ENGINE=$t; INSERT INTO d.$t VALUES (1, 0, 0), (2, 0, 0);
        GRANT SELECT (id, n), UPDATE (n) ON d.$t TO u@localhost"
    expect "$t: an INSERT under a READ lock is refused" refused 1099 1 "LOCK TABLES d.$t READ; INSERT INTO d.$t VALUES (3, 5, 5)"
    expect "  so is an UPDATE without the privilege, after one with it" denied 1143 "UPDATE $t SET n = n + 1; UPDATE $t SET s = 50"
    expect_same "  on all nodes" "2 2 2" "$(sums $t)"
    expect "  and no node has left" cluster_has_size 2 3
done

# half_way NODE BODY: the trigger's definer is refused at the second row. No other node can stop there.
half_way() {
    must client "$1" --delimiter=// -e "CREATE OR REPLACE DEFINER = u@localhost TRIGGER d.late BEFORE UPDATE ON d.MyISAM
        FOR EACH ROW IF NEW.id = 2 THEN $2; END IF"
    expect "an UPDATE that is refused half way closes its connection" refused "\(1927\|2013\)" "$1" "UPDATE d.MyISAM SET n = n + 10"
    expect "  its node leaves" cluster_wait_size $((3 - $1)) 3
    expect_same "  and the cluster is unchanged" 2 "$(sql 3 "SELECT SUM(n + s) FROM d.MyISAM")"
}
must sql 1 "GRANT TRIGGER ON d.* TO u@localhost"
half_way 1 "DELETE FROM d.secret"
half_way 2 "IF EXISTS (SELECT 1 FROM d.secret) THEN DO 1; END IF"
