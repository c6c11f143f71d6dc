# shellcheck shell=bash disable=SC2034,SC2016 # run reads the variables, and the clients' host expands APPS_*
# Two Rails migrators on two nodes run a data migration once.
packages=(ruby ruby-activerecord ruby-mysql2)
least=4

fetch() { :; }

steps() { app_sql -e "CREATE DATABASE migrators" && app sh -c 'exec ruby "$APPS_ADAPTERS/migrators.rb"'; }
