# shellcheck shell=bash disable=SC2034,SC2016 # run reads the variables, and the clients' host expands APPS_*
# Sequel's specs of its MySQL adapter, and its integration tests.
packages=(ruby ruby-sequel ruby-mysql2 ruby-minitest-hooks ruby-minitest-global-expectations ruby-minitest-shared-description)
least=400
files=(adapters/mysql_spec integration/{schema,transaction,migrator,dataset,type,prepared_statement,database}_test)

fetch() { from_source ruby-sequel spec lib; }

# shellcheck disable=SC2154 # the name of this suite, or of the sample
steps() {
    app_sql -e "CREATE DATABASE $suite"
    app sh -c 'url=mysql2://app:$APPS_PASSWORD@$APPS_HOST/$0
        SEQUEL_INTEGRATION_URL=$url SEQUEL_MYSQL_URL=$url exec ruby -Ilib -r "$APPS_ADAPTERS/minitest_results" "$@" -e "" -- --seed 1' \
        "$suite" "${files[@]/#/-r./spec/}"
}
