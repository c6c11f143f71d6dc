# shellcheck shell=bash disable=SC2016 # for eval
# Beside tables outside InnoDB, init goes on only after a choice: by --other-engines, or by an answer on a terminal.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/hosts.sh"
. "$(dirname "$0")/lib/setup.sh"
test_begin
must hosts_make 3
for i in 1 2 3; do
    must server_up $i
    must query $i "CREATE DATABASE shop; CREATE TABLE shop.item (id INT PRIMARY KEY) ENGINE=MyISAM ROW_FORMAT=FIXED;
        INSERT INTO shop.item VALUES (1)"
done
engine_of() { query "$1" "SELECT ENGINE FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'shop' AND TABLE_NAME = 'item'"; }
answering() { exits_with "$1" on "$2" script -qec "lockstepctl init ${*:4}" /dev/null <<<"$3"; }

expect "without a terminal, init names the choices" unchanged 4 1 "fix-schema.*other-engines=keep.*other-engines=refuse" init first
expect "  and the table" ctl_said 'shop.*item'
expect "a wrong value is refused" refuses 2 1 "takes refuse, convert or keep" init first --other-engines=yes
expect "the answer no ends it" answering 4 1 n first
expect_same "  and converts nothing" MyISAM "$(engine_of 1)"

must runs 0 1 init first --other-engines=keep
expect_same "keep is in force when init ends" keep "$(status_of 1 lockstep_other_engines)"
expect "the table takes writes" query 1 "INSERT INTO shop.item VALUES (2)"
expect_same "  with its engine" MyISAM "$(engine_of 1)"
expect "the same init again changes nothing" unchanged 0 1 already init first --other-engines=KEEP
expect "another value is no success" refuses 4 1 "set cluster.other_engines=refuse" init first --other-engines=refuse
expect "nor is a wrong one" refuses 2 1 "takes refuse, convert or keep" init first --other-engines=yes
expect "join takes no such option" refuses 2 2 "follows its cluster" join --yes --other-engines=refuse "$(invitation 1)"
must server_down 1
must server_up 1
expect_same "a restart keeps the value" keep "$(status_of 1 lockstep_other_engines)"
must runs 0 1 set cluster.other_engines=refuse
expect "after the printed command, that init succeeds" eventually runs 0 1 init first --other-engines=refuse

must runs 0 2 init second --other-engines=refuse
expect "refuse leaves the table read-only" eval 'query 2 "INSERT INTO shop.item VALUES (2)" 2>&1 | grep -q "ERROR 1180"'
expect "  with its row" has_rows 2 1

expect "the answer yes goes on" answering 0 3 $'y\ny\ny' third
expect_same "  and converts the table" InnoDB "$(engine_of 3)"
expect "  which takes writes" query 3 "INSERT INTO shop.item VALUES (2)"
expect "  and has kept its row" has_rows 3 1,2
expect_same "  under the default" convert "$(status_of 3 lockstep_other_engines)"
