# shellcheck shell=bash disable=SC2034 # run reads the variables
# knex runs migrations and transactions, also across a switchover.
# shellcheck source=test/apps/orm.sh
. "$LS_ROOT/test/apps/orm.sh"
least=11
moves_writer=yes

fetch() { from_npm knex@3.3.0 mysql2@3.27.0; }

steps() { orm_steps orm_knex.js; }
