# init --site, and join --replica --site: the node gets that role and site, or the command fails.
# shellcheck source=test/cluster/lib.sh
# shellcheck disable=SC2016 # for eval
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/hosts.sh"
. "$(dirname "$0")/lib/setup.sh"
test_begin
must hosts_make 3
must server_up 1
must query 1 "CREATE DATABASE shop; CREATE TABLE shop.item (id INT PRIMARY KEY); INSERT INTO shop.item VALUES (1)"
place_of() { echo "$(status_of "$1" lockstep_role) $(status_of "$1" lockstep_site)"; }

expect "the first node is no replica" refuses 2 1 "cannot be a replica" init production --replica
expect "a site's name is one word" refuses 2 1 "invalid as a site's name" init production --site 'a;pc.ignore_sb=1'
must runs 0 1 init production --site Berlin
expect_same "init names the site" "voter berlin" "$(place_of 1)"
expect "an arbitrator is no replica" refuses 2 2 "cannot be a replica" join --yes --replica "$(invitation 1 --arbitrator)"
must runs 0 2 join --yes --replica --site paris "$(invitation 1)"
expect_same "join makes a replica" "replica paris" "$(place_of 2)"
must query 1 "INSERT INTO shop.item VALUES (2)"
expect "which has the rows, over TLS" has_rows 2 1,2
expect "and compressed" test "$(status_of 1 lockstep_compression_output_bytes)" -gt 0
expect "the same command again changes nothing" unchanged 0 2 "already" join --replica --site paris
expect "another site is no success" unchanged 3 2 "is in site 'paris'" join --site rome
expect "nor is --replica on a voter" unchanged 3 1 "This node is a voter" join --replica

expect "move refuses the address of a running member" unchanged 4 2 "Something answers at" move --yes --address "${LS_HOST[1]}"
must runs 0 2 switchover --site paris --yes
line=$(invitation 2)
expect "after a change of sites, join asks for the site" refuses 4 3 "For a voter, add --site paris" join --yes "$line"
must runs 0 3 join --yes --site paris "$line"
expect "which makes a voter" eventually eval '[ "$(place_of 3)" = "voter paris" ]'

on 2 timeout 100 lockstepctl status --watch >/dev/null 2>&1 </dev/null &
watcher=$!
must wait_until 60 eval '[ "$(query 1 "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE USER LIKE \"lockstep%\"")" -gt 0 ]'
must runs 0 1 restart
expect "restart does not wait for the tool's own sessions" eval '! grep "client connection" "$LS_WORK/ctl.out"'
kill $watcher

for i in 2 3; do must machine_kill $i; done
must wait_until 60 eval '[ "$(status_of 1 wsrep_cluster_status)" != Primary ]'
expect "a replica does not go on alone" unchanged 4 1 "run 'lockstepctl recover' first" standalone --alone --yes
must runs 0 1 recover --yes
expect "until it has taken over" runs 0 1 standalone --alone --yes
expect "with its rows" has_rows 1 1,2
