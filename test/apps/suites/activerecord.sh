# shellcheck shell=bash disable=SC2034,SC2016 # run reads the variables, and the clients' host expands APPS_*
# Active Record's tests of its MySQL adapter, migrations, transactions and locking. Two tests that dial other sockets are left out.
packages=(ruby ruby-activerecord ruby-activejob ruby-mysql2 ruby-bcrypt ruby-sqlite3)
least=900

fetch() { from_source rails activerecord/test tools; }

steps() {
    app_sql -e "CREATE DATABASE activerecord_unittest; CREATE DATABASE activerecord_unittest2"
    app bash -c 'cd activerecord && files=(test/cases/{adapters/mysql2/*,migration/*}_test.rb "$@") &&
        ARCONN=mysql2 ARCONFIG=$APPS_ADAPTERS/activerecord.yml exec ruby -Itest -r "$APPS_ADAPTERS/minitest_results" \
            "${files[@]/#/-r./}" -e "" -- --seed 1 --exclude "/test_(re)?connection_error/"' bash \
        test/cases/{migration,migrator,transactions,locking,insert_all,primary_keys,persistence}_test.rb
}
