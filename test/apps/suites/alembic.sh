# shellcheck shell=bash disable=SC2034,SC2016 # run reads the variables, and the clients' host expands APPS_*
# Alembic's tests that use a database.
packages=(python3-alembic python3-dateutil python3-mysqldb python3-pytest)
least=200

fetch() { from_source alembic alembic tests setup.cfg; }

steps() {
    app_sql -e "CREATE DATABASE alembic; CREATE DATABASE IF NOT EXISTS test_schema"
    app sh -c 'PYTHONPATH=$APPS_ADAPTERS exec /usr/bin/python3 -m pytest -q -p pytest_results -p no:cacheprovider --maxfail=0 --tb=short \
        --backend-only --dburi "mariadb+mysqldb://app:$APPS_PASSWORD@$APPS_HOST/alembic?charset=utf8mb4" tests'
}
