# shellcheck shell=bash disable=SC2034 # run reads the variables
# TypeORM gives each entity the id of its row, also across a switchover.
# shellcheck source=test/apps/orm.sh
. "$LS_ROOT/test/apps/orm.sh"
least=9
moves_writer=yes

fetch() { from_npm typeorm@0.3.25 reflect-metadata@0.2.2 mysql2@3.14.1; }

steps() { orm_steps orm_typeorm.js; }
