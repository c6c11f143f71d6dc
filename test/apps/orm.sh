# shellcheck shell=bash disable=SC2154 # run sets the suite and the side
# The steps of the suites that use adapters/orm.js.

# orm_steps ADAPTER: the writer moves while the application places orders, and moves back afterwards. With COST=yes, one client on each
# node then does so, under an account whose errors are not compared.
orm_steps() {
    local folder=$LS_WORK/srv/$suite.$side application
    app_sql -e "CREATE DATABASE $suite" || return 1
    app_node "$1" &
    application=$!
    wait_until 120 test -e "$folder/loaded" && check "the writer moves" writer_moves_to db2
    touch "$folder/switched"
    wait "$application"
    writer_moves_to db1 || return 1
    [[ $side = cluster && ${COST:-} = yes ]] || return 0
    query 1 "CREATE USER IF NOT EXISTS spread IDENTIFIED BY '$PASSWORD'; GRANT ALL ON $suite.* TO spread" &&
        app_node "$1" APPS_WRITERS="${LS_HOST[1]} ${LS_HOST[2]} ${LS_HOST[3]}" >"$LS_WORK/$suite.$side/figures"
}
