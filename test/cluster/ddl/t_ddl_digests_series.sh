# shellcheck shell=bash
# A cluster that is being upgraded from MariaDB 10.11 to 11.8 reports what differs between the series, and nothing else.
# The newer server comes from the root of scripts/test-debian13.
# shellcheck source=test/cluster/lib/digests.sh
. "$(dirname "$0")/lib/digests.sh"
# shellcheck source=test/cluster/lib/newer_series.sh
. "$(dirname "$0")/lib/newer_series.sh"
profile_without slow_syncs "the newer server runs on its own C library"
test_begin
newer_prepare
must with_plugin
must prepare_ordinary
must cluster_start 2
must sql 1 "CREATE DATABASE old CHARACTER SET utf8mb4; CREATE TABLE old.t (id INT PRIMARY KEY, word VARCHAR(9) DEFAULT 'a');
    CREATE USER super@localhost; GRANT SUPER ON *.* TO super@localhost; GRANT ALL ON old.* TO super@localhost"

must cp -p "$LS_WORK/plugins/udf.so" "$LS_WORK/newer/plugins"
must node_stop 2
must sed -i '/^plugin-load-add=lockstep_status/d' "$(node_dir 2)/my.cnf"
PATH=$LS_WORK/newer:$PATH must node_start 2
must "$LS_WORK/newer/mariadb-upgrade" --no-defaults --user=root --socket="$(node_dir 2)/sock" --upgrade-system-tables --silent
expect "node2 has the newer series" grep -q '^11\.' <<<"$(sql 2 "SELECT VERSION()")"

must sql 2 "ALTER TABLE old.t ADD n INT; ALTER DATABASE old COMMENT 'old'; GRANT PROCESS ON *.* TO super@localhost, root@localhost"
expect_same "objects from before the upgrade are equal" none "$(verdict 1)"
run_ordinary 2
expect_same "each kind of statement leaves equal definitions" none "$(verdict 1)"
must client 1 --comments <ddl/digests.sql
expect_same "so does an application's schema" none "$(verdict 1)"
for i in 1 2; do
    must client $i --default-character-set=utf8mb4 -e "CREATE DATABASE by$i CHARSET utf8mb4; USE by$i;
        CREATE TABLE a (c CHAR(1) DEFAULT 'é', d TEXT CHARACTER SET utf8, e TEXT CHARSET utf8mb4 BINARY) DEFAULT CHARSET=utf8mb4;
        CREATE TABLE b (c TEXT) CHARSET latin1; ALTER TABLE b ADD d TEXT CHARSET utf8mb4; CREATE TABLE c LIKE b;
        ALTER TABLE c CONVERT TO CHARACTER SET utf8mb4; CREATE TABLE d (c TEXT); CREATE TABLE e (c TEXT) CHARSET utf8mb4, COLLATE utf8mb4_bin"
    expect_same "a character set without a collation has that of node$i on both" none "$(verdict 1)"
done
expect "  which is the newer server's own" grep -q COLLATE=utf8mb4_uca1400_ai_ci <<<"$(sql 1 "SHOW CREATE TABLE by2.a")"
expect "there has been no alarm" never_alarmed 1

must alone 2 "CREATE TABLE old.own (id INT PRIMARY KEY) DEFAULT CHARSET=utf8mb4"
must sql 1 "CREATE TABLE IF NOT EXISTS old.own (id INT PRIMARY KEY) DEFAULT CHARSET=utf8mb4"
expect_same "each series' own collation of utf8mb4 is a difference" "table old.own on node1; table old.own on node2" "$(verdict 1)"
