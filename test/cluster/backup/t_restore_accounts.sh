# Account statements end in a restore as they did in the cluster, and the account that replays them leaves no trace.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
test_begin
must cluster_start 2
login="IDENTIFIED BY 'Secret-pass-12'"
must sql 1 "CREATE DATABASE t; CREATE TABLE t.a (id INT PRIMARY KEY, v INT); CREATE PROCEDURE t.p() SELECT 1;
    CREATE USER ann $login, bob $login, boss@localhost $login; GRANT ALL ON *.* TO boss@localhost WITH GRANT OPTION;
    CREATE ROLE early; CREATE ROLE bosses WITH ADMIN boss@localhost"
must backs_up 0 1

as_boss() { client 1 --user=boss --password=Secret-pass-12 -e "$1"; }
# fails_with ERROR COMMAND...
fails_with() { "${@:2}" 2>&1 | grep "^ERROR $1 " >/dev/null; }
must sql 1 "GRANT early TO ann; GRANT early TO bob WITH ADMIN OPTION; REVOKE ADMIN OPTION FOR early FROM bob;
    CREATE ROLE late, \`it's\`, gone; GRANT late TO early; GRANT \`it's\` TO ann, bob WITH ADMIN OPTION; GRANT gone TO bob;
    SET DEFAULT ROLE early FOR ann; FLUSH PRIVILEGES; REVOKE early FROM bob; DROP ROLE gone; CREATE OR REPLACE ROLE \`it's\`;
    CREATE ROLE IF NOT EXISTS bosses; GRANT \`it's\` TO PUBLIC; GRANT late TO cat $login;
    GRANT SELECT, INSERT, UPDATE (v) ON t.a TO ann, late; REVOKE INSERT ON t.a FROM ann; GRANT EXECUTE ON PROCEDURE t.p TO bob;
    RENAME USER cat TO dan; ALTER USER dan ACCOUNT LOCK; REVOKE ALL PRIVILEGES, GRANT OPTION FROM dan"
must fails_with 1698 as_boss "GRANT early TO dan"
must fails_with 1959 sql 1 "GRANT gone TO ann"
must fails_with 1961 sql 1 "GRANT early TO late"
must fails_with 1962 sql 1 "FLUSH PRIVILEGES; REVOKE late FROM bob, early"
must fails_with 1133 sql 1 "GRANT late TO bob, missing"
must fails_with 1396 sql 1 "CREATE ROLE half, late"
must as_boss "GRANT bosses TO ann; SET ROLE bosses; CREATE ROLE deputies WITH ADMIN CURRENT_ROLE; GRANT deputies TO CURRENT_USER;
    GRANT CURRENT_ROLE TO dan; GRANT DELETE ON t.a TO CURRENT_ROLE; SET DEFAULT ROLE deputies; CREATE ROLE own;
    CREATE VIEW t.v AS SELECT 1; ALTER VIEW t.v AS SELECT 2; CREATE DEFINER = CURRENT_USER FUNCTION t.f() RETURNS INT NO SQL RETURN 1;
    CREATE EVENT t.e ON SCHEDULE EVERY 1 DAY DISABLE DO SELECT 1; ALTER EVENT t.e COMMENT 'changed';
    CREATE DEFINER = CURRENT_USER EVENT t.e2 ON SCHEDULE EVERY 1 DAY DISABLE DO SELECT 1;
    CREATE EVENT t.e3 ON SCHEDULE EVERY 1 DAY DISABLE DO SELECT 1; ALTER DEFINER = CURRENT_USER EVENT t.e3 COMMENT 'changed';
    CREATE TRIGGER t.g BEFORE INSERT ON t.a FOR EACH ROW SET NEW.v = 1"
must sql 1 "GRANT PROXY ON ann TO bob, dan WITH GRANT OPTION; FLUSH PRIVILEGES; REVOKE PROXY ON ann FROM dan"
must as_boss "SET PASSWORD = PASSWORD('Other-pass-345'); RENAME USER CURRENT_USER TO chief@localhost; CREATE ROLE orphan"
must archive_all 1

# The nodes store different grantors, and node1 is the origin.
accounts() {
    sql "$1" "SELECT User, Host, JSON_REMOVE(Priv, '$.password_last_changed') FROM mysql.global_priv ORDER BY 1, 2;
        SELECT * FROM mysql.roles_mapping ORDER BY 1, 2, 3; SELECT * FROM mysql.db ORDER BY 1, 2, 3;
        SELECT User, Table_name, Grantor, Table_priv, Column_priv FROM mysql.tables_priv ORDER BY 1, 2;
        SELECT User, Routine_name, Grantor, Proc_priv FROM mysql.procs_priv ORDER BY 1, 2;
        SELECT User, Host, Proxied_user, Grantor, With_grant FROM mysql.proxies_priv ORDER BY 1, 2, 3;
        SELECT name, definer FROM mysql.proc WHERE db = 't' UNION SELECT name, definer FROM mysql.event
        UNION SELECT table_name, definer FROM information_schema.views WHERE table_schema = 't'
        UNION SELECT trigger_name, definer FROM information_schema.triggers WHERE trigger_schema = 't' ORDER BY 1"
}
accounts 1 >"$LS_WORK/accounts"
must restores_to 0 3 --to latest
expect_same "the statements that failed on all nodes fail again" 5 "$(grep -c 'as it did in the cluster' "$LS_WORK/ctl.err")"
must node_start 3 --wsrep-new-cluster
expect "the accounts, grantors and definers are the cluster's" diff "$LS_WORK/accounts" <(accounts 3)
