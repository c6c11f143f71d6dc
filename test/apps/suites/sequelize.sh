# shellcheck shell=bash disable=SC2034,SC2016 # run reads the variables, and the clients' host expands APPS_*
# After a bulk insert, Sequelize updates the right row.
least=3

fetch() { from_npm sequelize@6.37.8 mysql2@3.27.0; }

steps() { app_sql -e "CREATE DATABASE sequelize" && app sh -c 'NODE_PATH=node_modules exec node "$APPS_ADAPTERS/sequelize.js"'; }
