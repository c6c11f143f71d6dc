# shellcheck shell=bash
# Ordinary DDL and account statements raise no alarm: not at once, not in quick succession, and not after an IST or an SST.
# shellcheck source=test/cluster/lib/digests.sh
. "$(dirname "$0")/lib/digests.sh"
test_begin
must with_plugin
must prepare_ordinary
must cluster_start 3

run_ordinary 1
expect_same "each kind of statement leaves equal definitions" none "$(verdict 2)"
must client 2 --comments <ddl/digests.sql
expect_same "so does an application's schema" none "$(verdict 1)"
must sql 3 "GRANT USAGE ON *.* TO owner@localhost$IDENTIFIED"
must client 3 --user=owner app -e "CREATE PROCEDURE own() DO 1; CREATE VIEW own AS SELECT 1; SET PASSWORD = PASSWORD('new')"
expect_same "  and an account's own objects" none "$(verdict 1)"

# The nodes read at different positions. A parent's name is part of its child's definition.
churn() {
    local n
    for n in $(seq 40); do
        echo "CREATE TABLE app.brief (id INT PRIMARY KEY); DO SLEEP(0.03); ALTER TABLE app.brief ADD c$n INT; DROP TABLE app.brief;
            ALTER TABLE app.child COMMENT '$n'; RENAME TABLE app.elder TO app.elder$n; DO SLEEP(0.03); RENAME TABLE app.elder$n TO app.elder;
            GRANT INSERT ON app.* TO plain; DO SLEEP(0.03); REVOKE INSERT ON app.* FROM plain;"
    done | client 1 >/dev/null
}
must churn
expect_same "statements in quick succession" none "$(verdict 3)"

# Each node has a counter of its own, and other defaults for its sessions.
must sql 3 "INSERT INTO app.numbers () VALUES (); SET GLOBAL sql_mode = 'ANSI', time_zone = '+09:00', sql_quote_show_create = 0,
    sql_select_limit = 1, autocommit = 0"
must sql 1 "ALTER TABLE app.numbers COMMENT 'x'; ALTER TABLE app.times COMMENT 'x'; GRANT SELECT ON app.* TO plain"
expect_same "a node's own settings do not count" none "$(verdict 1)"

must node_stop 3
must sql 1 "ALTER TABLE app.texts ADD z INT; GRANT DELETE ON app.* TO plain; DROP VIEW app.joined"
must node_start 3
expect_same "a node has caught up by IST" none "$(verdict 3)"
must node_stop 2
must rm "$(node_dir 2)/data/grastate.dat"
must node_start 2
must sql 2 "ALTER TABLE app.texts DROP z; GRANT UPDATE ON app.* TO plain; DROP TRIGGER app.second"
expect_same "another has had an SST" none "$(verdict 2)"
for node in 1 2 3; do expect "node$node has never raised an alarm" never_alarmed $node; done
