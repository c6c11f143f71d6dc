# The statements that the manual lists as leaving the nodes different are reported by the scrub, without anyone asking.
# The cases of docs/guarantees.md are in the test `diverge`.
# shellcheck shell=bash source=test/cluster/lib/scrub.sh
. "$(dirname "$0")/lib/scrub.sh"
NODE_CNF="secure-timestamp=YES"
profile_without schema "its DEFAULT CURRENT_TIMESTAMP column differs under secure_timestamp=YES"
other_engines keep
test_begin
must with_plugin
must gcc -shared -fPIC -o "$LS_WORK/plugins/udf.so" "$LS_ROOT/test/cluster/shims/udf.c"
must cluster_start 3
must sql 1 "CREATE DATABASE t"
scrub_start 2 --interval=5s --duty=50
run() { client "$1" t <<<"$2;"; }

must run 1 "CREATE TABLE selected (id INT PRIMARY KEY) ENGINE=MyISAM SELECT 1 AS id"
must run 1 "CREATE TABLE dated (id INT PRIMARY KEY) SELECT 1 AS id; ALTER TABLE dated ADD SYSTEM VERSIONING"
must run 1 "CREATE PROCEDURE altered() DO 1; SET wsrep_on = OFF; ALTER PROCEDURE altered COMMENT 'here'"
must run 1 "CREATE FUNCTION answer RETURNS INTEGER SONAME 'udf.so'; SET wsrep_on = OFF; DROP FUNCTION answer"
must run 1 "SET GLOBAL wsrep_provider_options='ddl.unsafe=report'; CREATE TABLE unsafe (id INT PRIMARY KEY) SELECT 1 AS id;
    ALTER TABLE unsafe ADD u UUID DEFAULT UUID()"

expect "the rows of CREATE TABLE ... SELECT with MyISAM" is_known selected
expect "ADD SYSTEM VERSIONING under secure_timestamp" is_known dated
expect "ALTER PROCEDURE with wsrep_on=OFF" is_known altered
expect "DROP FUNCTION of a loadable one, likewise" is_known func
expect "a default that ddl.unsafe=report lets through" is_known unsafe
must scrub_stop 2
expect "values that differ on all nodes have no majority" repairs 4 t.unsafe
expect "--from repairs them" repairs 0 t.unsafe --from node1
expect "under secure_timestamp, no history is rewritten" repairs 4 t.dated --from node1
expect "... and the rebuild is named" ctl_said 'secure_timestamp forbids writing its history. Rebuild the node'

# Only node3 cannot make the instant change.
must run 1 "CREATE TABLE instant (id INT PRIMARY KEY, a INT) SELECT 1 AS id"
must tables_equal "1 3" t.instant
must sql 3 "SET GLOBAL innodb_instant_alter_column_allowed=never"
must run 1 "ALTER TABLE instant ADD b INT, ALGORITHM=INSTANT"
expect "a node on which ALGORITHM=INSTANT fails is voted out" eventually status_has "j['size'] == 2 and 'left as inconsistent' in str(j['problems'])"
