# An administrator's statements on views, routines and accounts are not held, yet the other nodes have them at the OK.
# One that its origin refuses late still changes no node.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
profile_without schema "its event writes meanwhile"
test_begin
must with_plugin
must cluster_start 3
must sql 1 "CREATE DATABASE d; CREATE TABLE d.t (i INT PRIMARY KEY); CREATE ROLE r;
    CREATE USER admin@localhost, owner@localhost, gone@localhost;
    GRANT ALL ON *.* TO admin@localhost WITH GRANT OPTION; GRANT ALL ON d.* TO owner@localhost WITH GRANT OPTION"
COUNT=15

# A held statement has a second entry in the log. The comparison of definitions can add more, so the least of all counts.
INDEX="SELECT JSON_VALUE(VARIABLE_VALUE, '$.index') FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME = 'lockstep_log_position'"
rounds() { # USER STATEMENT, with & for a number
    { echo "$INDEX;" && seq $COUNT | sed "s/.*/$2; $INDEX;/"; } | client 1 --user="$1" -N d >"$LS_WORK/indexes" &&
        awk 'NR > 1 { print $1 - last } { last = $1 }' "$LS_WORK/indexes" | sort -n | head -1
}
one=1
has_patches || one=2
for statement in "CREATE USER u&@localhost" "GRANT SELECT ON d.t TO u&@localhost" "REVOKE SELECT ON d.t FROM u&@localhost" \
    "DROP USER u&@localhost" "CREATE PROCEDURE p&() SELECT 1" "DROP PROCEDURE p&"; do
    expect_same "$statement takes $one round" $one "$(rounds admin "$statement")"
done
expect_same "CREATE VIEW is held" 2 "$(rounds admin "CREATE VIEW v& AS SELECT i FROM t")"
expect_same "DROP VIEW takes $one round" $one "$(rounds admin "DROP VIEW v&")"
expect_same "a password is held" 2 "$(rounds admin "CREATE USER s& IDENTIFIED BY 'secret'")"
expect_same "and so is another account's statement" 2 "$(rounds owner "GRANT SELECT ON d.t TO s&")"

sees_at_once() { # the SYSTEM command follows the OK without delay
    local n
    for n in $(seq $COUNT); do
        echo "SET wsrep_sync_wait = 0; CREATE USER w$n@localhost;"
        echo "SYSTEM mariadb --no-defaults --skip-ssl --user=w$n --socket=$LS_WORK/n$((2 + n % 2))/sock -Nse 'SELECT CURRENT_USER'"
    done | client 1 | grep -c '^w'
}
expect_same "the other nodes admit a new account at once" $COUNT "$(sees_at_once)"

contents() { digests | md5sum; }
digests() {
    for node in 1 2 3; do
        sql $node "SET wsrep_sync_wait = 15; SHOW TABLES FROM d; SELECT name FROM mysql.proc WHERE db = 'd' ORDER BY 1;
            SELECT User FROM mysql.global_priv ORDER BY 1; CHECKSUM TABLE mysql.db, mysql.roles_mapping; SELECT COUNT(*) FROM mysql.tables_priv"
    done
}
changes_nothing() { # ERROR USER STATEMENTS
    local before
    before=$(contents)
    expect "error $1 for $2: $3" grep -qE "^ERROR ($1) " <<<"$(client 1 --user="$2" --comments -e "$3" d 2>&1)"
    expect_same "  and no node has changed" "$before" "$(contents)"
}
must sql 1 "CREATE PROCEDURE d.p() SELECT 1; GRANT SELECT ON d.t TO gone@localhost;
    CREATE DEFINER = gone@localhost VIEW d.v AS SELECT i FROM d.t; REVOKE SELECT ON d.t FROM gone@localhost"
changes_nothing 1100 admin "LOCK TABLES t WRITE; CREATE USER locked"
changes_nothing 1192 admin "LOCK TABLES t WRITE; DROP VIEW v"
changes_nothing 1792 admin "SET SESSION TRANSACTION READ ONLY; START TRANSACTION READ WRITE; DROP PROCEDURE p"
changes_nothing "1698|1045" admin "GRANT r /*!999999 ON d.t */ TO owner@localhost"
changes_nothing 1410 owner "SET sql_mode = ''; GRANT SELECT ON d.t TO stranger"
changes_nothing 1396 admin "CREATE USER owner@localhost"
changes_nothing 1133 admin "GRANT SELECT ON d.t TO stranger"
changes_nothing 1054 admin "CREATE VIEW bad AS SELECT missing FROM t"
changes_nothing 1356 admin "CREATE VIEW bad AS SELECT i FROM v"
must sql 1 "CREATE TABLE d.old (i INT PRIMARY KEY, x INT); CREATE VIEW d.stale AS SELECT x FROM d.old; ALTER TABLE d.old DROP x"
changes_nothing 1356 admin "CREATE VIEW bad AS SELECT x FROM stale"
changes_nothing 1356 admin "GRANT SELECT (x) ON d.stale TO owner@localhost"
must sql 1 "SET GLOBAL read_only = ON"
changes_nothing 1290 owner "DROP PROCEDURE p"
expect "an administrator passes read_only" client 1 --user=admin -e "DROP PROCEDURE d.p"

must node_stop 1
must node_start 1 --skip-grant-tables
changes_nothing 1290 root "CREATE USER ungranted"
expect "all nodes are in the cluster" cluster_has_size 2 3
