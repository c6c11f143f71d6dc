# shellcheck shell=bash
# The option version changes only what clients are told. The node still knows its server, also without the list of plugins.
# shellcheck source=test/cluster/lib/transparent.sh
. "$(dirname "$0")/lib/transparent.sh"
IFS=.- read -r major minor patch _ < <(mariadbd --version | sed 's/.* Ver //')
if [ "$major" = 10 ]; then announced=5.7.44 record=mysql_upgrade_info; else announced=10.6.0 record=mariadb_upgrade_info; fi
NODE_CNF="version=$announced-MariaDB"
without_switch
test_begin
must with_plugin
must cluster_start 2
must test "$(sql 1 "SELECT VERSION()")" = "$announced-MariaDB"
must node_stop 2
must rm -f "$(node_dir 2)"/data/{grastate.dat,"$record"}
must node_start 2
expect_same "after an SST, the joiner records the real release for mariadb-upgrade" "$major.$minor.$patch-MariaDB" "$(cat "$(node_dir 2)/data/$record")"

must sql 1 "CREATE DATABASE t"
must transparent_set yes 1 2
for engine in MyISAM Aria MEMORY; do
    must sql 1 "PREPARE s FROM 'CREATE TABLE t.$engine ENGINE=$engine SELECT ? AS a'; EXECUTE s USING 1"
    expect_same "a prepared CREATE TABLE ... ENGINE=$engine gives the other node an InnoDB table with its row" "InnoDB 1" \
        "$(sql 2 "SET wsrep_sync_wait = 15; SELECT CONCAT(ENGINE, ' ', (SELECT a FROM t.$engine))
            FROM information_schema.TABLES WHERE TABLE_SCHEMA = 't' AND TABLE_NAME = '$engine'")"
done
must transparent_set no 1 2

must node_stop 2
must mkdir -m 755 "$LS_WORK/bin"
must "$LS_ROOT/test/cluster/programs/other_server.py" "$(command -v mariadbd)" "$LS_WORK/bin/mariadbd" hide mysql_mandatory_plugins mysql_optional_plugins
PATH=$LS_WORK/bin:$PATH must node_start 2
expect_same "a server that exports no list of plugins is recognised too" ON "$(status 2 lockstep_server_tested)"
