# DDL has only the foreign keys of its tables read again, and the result equals a full reading. Foreign keys with equal names, and
# texts with accents, cause no false conflict. SEED and STEPS choose the random statements.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
other_engines keep
test_begin
must with_plugin
must cluster_start 2
holds() { timeout 200 "$LS_ROOT/test/cluster/commits/foreign_keys.py" "$1" "$(node_dir 1)/sock" "$(node_dir 2)/sock"; }
expect "foreign keys with the same ID are told apart" holds equal_ids
expect "a parent with an accent conflicts only with its own children" holds accents
expect "DDL and GRANT cause no full reading" holds no_full_reading
expect "other tables keep their foreign keys beside a slow CREATE TABLE" holds slow_create
expect "events that the kernel drops cause one full reading" holds lost_events
expect "a parent that is renamed in a new database is followed" holds unseen_rename
expect "a table that only InnoDB still has keeps its foreign key" holds orphan
expect "after random DDL the nodes know what a full reading finds" holds random_ddl
