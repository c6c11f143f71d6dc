# shellcheck shell=bash disable=SC2034,SC2016 # run reads the variables, and the clients' host expands APPS_*
# SQLAlchemy's tests of dialects, sequences and transactions.
packages=(python3-sqlalchemy python3-mysqldb python3-pytest)
least=800

fetch() { from_source sqlalchemy test lib setup.cfg; }

steps() {
    app_sql -e "CREATE DATABASE sqlalchemy; CREATE DATABASE IF NOT EXISTS test_schema"
    app sh -c 'PYTHONPATH=$APPS_ADAPTERS exec /usr/bin/python3 -m pytest -q -p pytest_results -p no:cacheprovider --maxfail=0 --tb=short \
        --backend-only --dburi "mariadb+mysqldb://app:$APPS_PASSWORD@$APPS_HOST/sqlalchemy?charset=utf8mb4" "$@"' sh \
        test/dialect/test_suite.py test/dialect/mysql test/sql/test_sequences.py test/engine/test_transaction.py
}
