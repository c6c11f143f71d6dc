# shellcheck shell=bash disable=SC2034 # run reads the variables
# After a bulk insert, Sequelize updates the right row.
least=3

fetch() { from_npm sequelize@6.37.8 mysql2@3.27.0; }

steps() { app_sql -e "CREATE DATABASE sequelize" && app_node sequelize.js; }
