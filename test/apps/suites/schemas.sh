# shellcheck shell=bash disable=SC2034,SC2016 # run reads the variables, and the clients' host expands APPS_*
# The schemas and first rows of applications load, with the ids that they get on a single server.
least=4

fetch() { from_package cacti roundcube-core; }

loads() { app_sql -e "CREATE DATABASE $1" && app cat "usr/share/dbconfig-common/data/$1/install/mysql" | app_sql "$1"; }

# The outcome's name has the next id of each table, so the two sides differ unless all are equal.
next_ids() {
    app_sql -e "SELECT MD5(GROUP_CONCAT(table_name, auto_increment ORDER BY table_name)) FROM information_schema.tables
        WHERE table_schema = '$1'"
}

steps() {
    local name ids
    for name in cacti roundcube; do
        check "$name loads" loads $name
        ids=$(next_ids $name)
        check "$name has the next ids $ids" test "${#ids}" = 32
    done
}
