# The commands of "Dump and restore with SQL" in the manual work on a cluster of `init`, and so does the advice of `status` when a
# dump has replaced the accounts that Lockstep needs.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/hosts.sh"
. "$(dirname "$0")/lib/setup.sh"
. "$(dirname "$0")/backup/dumps.sh"
test_begin
SINGLE=4
must mkdir "$LS_WORK/srv"
must hosts_make 4
for i in 1 $SINGLE; do must server_up "$i"; done
must query $SINGLE "$DUMP_DATA" >/dev/null
must on $SINGLE mariadb mysql < <(dump_time_zones)
must runs 0 1 init shop
must runs 0 2 join --yes "$(invitation 1)"

# from_manual HOST HEADING PATTERN: runs the commands of that section which match, in the folder that all hosts share.
from_manual() {
    local commands
    commands=$(sed -n "/^#* $2\$/,/^#/s/^       //p" "$LS_ROOT/docs/operating/backup.md" | grep -E "$3") &&
        on "$1" sh -ec "cd /srv; $commands"
}
clerk_works() { values_are '=' "$CLERK_GETS" "$(on "$1" mariadb --user=clerk --password=secret -Ne "$CLERK_ASKS" | xargs)"; }
is_quiet() { runs 0 "$1" status --json && ctl_json 'not [p for p in j["problems"] if p["code"] in ("accounts", "no-sql", "sst")]'; }
# follows_status HOST CODE TEXT: status exits so and has this text, and the command in it ends the warning. Root's password is typed.
follows_status() {
    local command
    runs "$2" "$1" status && ctl_said "$3" && command=$(grep -hE "$3" "$LS_WORK"/ctl.{out,err} | grep -oP "run '\Klockstepctl [^']*") &&
        exits_with 0 on "$1" sh -c "${command/--password/--password=rooted}" && eventually is_quiet 1 && eventually is_quiet 2
}

say "  data and accounts apart"
must from_manual $SINGLE "Add databases to a cluster" "^mariadb-dump"
expect "they load" from_manual 1 "Add databases to a cluster" "^mariadb <"
expect "the accounts work on another node" eventually clerk_works 2
expect_same "the dump's own role is gone" 0 "$(query 2 "SELECT COUNT(*) FROM mysql.user WHERE User LIKE '%import_role'")"
expect "status has no complaint" is_quiet 2
must query 1 "DROP DATABASE books; DROP DATABASE shop; DROP USER clerk@localhost; DROP ROLE reader"

say "  a dump whose accounts are not in force yet"
must query $SINGLE "CREATE OR REPLACE USER mysql@localhost IDENTIFIED BY 'own'"
must on $SINGLE sh -c "mariadb-dump --all-databases >/srv/plain.sql"
expect "it loads" on 1 sh -c "mariadb </srv/plain.sql"
expect "status names both accounts, and its command restores them" follows_status 2 1 "lockstep_admin .* and mysql@localhost"
expect "the dump's account of that name keeps its password" on 1 mariadb --user=mysql --password=own -e "DO 0"

say "  all databases, from a server whose root has a password"
must query $SINGLE "DROP USER mysql@localhost; ALTER USER root@localhost IDENTIFIED BY 'rooted'"
must on $SINGLE sh -c "printf '[client]\npassword=rooted\n' >/root/.my.cnf"
must from_manual $SINGLE "Dump and restore with SQL" "^mariadb-dump"
expect "it loads" from_manual 1 "Dump and restore with SQL" "^mariadb <"
must from_manual $SINGLE "Dump and restore with SQL" "^mariadb <"
expect "status cannot log in, and its command helps" follows_status 1 3 "refuses the admin login"
expect "the accounts work on another node" clerk_works 2
expect "a further node gets its SST" runs 0 3 join --yes "$(invitation 1)"
for i in 1 2 3; do must on "$i" sh -c "printf '[client]\npassword=rooted\n' >/root/.my.cnf"; done
for i in 1 2 3; do expect "db$i has the rows of the single server" diff <(query $SINGLE "$DUMP_ROWS") <(query "$i" "$DUMP_ROWS"); done

say "  the cluster's own dump"
must from_manual 2 "Dump and restore with SQL" "^mariadb-dump"
expect "it loads" from_manual 1 "Dump and restore with SQL" "^mariadb <"
expect "the admin login still works" eventually is_quiet 3
must server_down 2
expect "a node restarts" server_up 2
expect "the check of the manual passes" eventually from_manual 2 "Dump and restore with SQL" "^lockstepctl (status|verify)"
