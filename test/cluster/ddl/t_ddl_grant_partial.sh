# shellcheck shell=bash
# A GRANT that the server refuses for some of its accounts changes no node, or its node leaves.
# shellcheck source=test/cluster/lib/digests.sh
. "$(dirname "$0")/lib/digests.sh"
test_begin
must with_plugin
must cluster_start 3
must sql 1 "CREATE DATABASE d; CREATE USER u@localhost$IDENTIFIED, a@localhost, b@localhost; GRANT ALL ON d.* TO u@localhost WITH GRANT OPTION"

denied() { grep -qE "^ERROR ($1) " <<<"$(client "$2" --user=u -e "$3" 2>&1)"; }
accounts() {
    sql "$1" "SET wsrep_sync_wait = 15; SELECT user, priv FROM mysql.global_priv WHERE user IN ('a', 'b', 'new') ORDER BY 1;
        SELECT * FROM mysql.db WHERE db = 'd' ORDER BY user" | sed 's/"password_last_changed":[0-9]*//' | md5sum
}
before=$(accounts 1)
unchanged() { [ "$(accounts 1) $(accounts 2) $(accounts 3)" = "$before $before $before" ] && cluster_has_size 1 3; }

while read -r error statement; do
    expect "$statement is denied" denied "$error" 1 "$statement"
    expect "  and changes no node" unchanged
done <<'CASES'
1044 GRANT SELECT ON d.* TO b@localhost IDENTIFIED BY 'x'
1044 GRANT SELECT ON d.* TO a@localhost IDENTIFIED BY 'x', b@localhost IDENTIFIED BY 'x'
1410 GRANT SELECT ON d.* TO new@localhost IDENTIFIED BY 'x'
1133 GRANT SELECT ON d.* TO new@localhost, b@localhost IDENTIFIED BY 'x'
CASES

expect "a GRANT is denied after its first account" denied "1044|1927|2013" 2 "GRANT SELECT ON d.* TO a@localhost, b@localhost IDENTIFIED BY 'x'"
expect "  its node leaves" cluster_wait_size 2 1
expect_same "  and the other nodes are unchanged" "$before $before" "$(accounts 1) $(accounts 3)"
node_stop 2
must node_start 2
expect "  as it is after its SST" unchanged
expect_same "no difference is left" none "$(verdict 1)"
expect "a GRANT that is allowed for both accounts succeeds" client 1 --user=u -e "GRANT SELECT ON d.* TO a@localhost, b@localhost"
expect_same "  on all nodes" none "$(verdict 3)"
