# shellcheck shell=bash disable=SC2034 # run reads the variables
# TypeORM gives each entity the id of its row, also across a switchover.
# shellcheck source=test/apps/orm.sh
. "$LS_ROOT/test/apps/orm.sh"
least=9
moves_writer=yes

fetch() { from_npm typeorm@1.1.4 mysql2@3.27.0; }

steps() { orm_steps orm_typeorm.js; }
