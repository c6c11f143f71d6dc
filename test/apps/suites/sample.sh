# shellcheck shell=bash disable=SC2034,SC2016 # run reads the variables, and the clients' host expands APPS_*
# The part of Sequel's tests that CI runs.
# shellcheck source=test/apps/suites/sequel.sh
. "$LS_ROOT/test/apps/suites/sequel.sh"
least=100
files=(adapters/mysql_spec integration/{transaction,prepared_statement}_test)
