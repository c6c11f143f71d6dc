# shellcheck shell=bash disable=SC2034,SC2016 # run reads the variables, and the clients' host expands APPS_*
# Django's tests of schema changes, transactions, locking and its database backends.
packages=(python3-django python3-mysqldb)
least=1000

fetch() { from_source python-django tests; }

steps() {
    app_sql -e "CREATE DATABASE django_default; CREATE DATABASE django_other"
    app sh -c 'PYTHONPATH=$APPS_ADAPTERS PYTHONHASHSEED=1 exec /usr/bin/python3 tests/runtests.py --settings django_settings "$@"' sh \
        --parallel 1 --noinput --keepdb schema migrations transactions select_for_update bulk_create delete constraints indexes \
        backends inspectdb get_or_create fixtures
}
