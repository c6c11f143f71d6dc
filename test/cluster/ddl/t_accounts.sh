# A dump of the accounts restores as it is, and statements on the session's own account or role give equal nodes.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must with_plugin
must cluster_start 3

run() { client "$1" --default-character-set=utf8mb4 --batch --skip-column-names "${@:3}" <<<"$2;"; }
dump() { mariadb-dump --no-defaults --user=root --socket="$(node_dir "$1")/sock" --skip-comments "${@:2}"; }
accounts() {
    sql "$1" "SET wsrep_sync_wait = 15; DO (SELECT 1 FROM mysql.db LIMIT 1)" && dump "$1" --system=users >"$LS_WORK/accounts" &&
        sort -u "$LS_WORK/accounts"
}
all_have() {
    local i
    for i in 1 2 3; do expect "$1, on node$i" diff <(echo "${2:?}") <(accounts $i); done
}
holds() { expect_same "  $1" "1 1 1" "$(for i in 1 2 3; do run $i "SET wsrep_sync_wait = 15; SELECT COUNT(*) FROM mysql.$1"; done | xargs)"; }

# The server ignores this account under skip_name_resolve, and mariadb-dump stumbles over it.
must run 1 "DROP USER IF EXISTS root@'$(sql 1 "SELECT @@hostname")'"
must run 1 "CREATE DATABASE d; CREATE TABLE d.t (id INT PRIMARY KEY); CREATE PROCEDURE d.p() DO 1;
    CREATE USER importer@localhost$IDENTIFIED; GRANT ALL ON *.* TO importer@localhost WITH GRANT OPTION"
users="ann@'%', \`o'brien\`@localhost, \`dom\\\\jörg\`@localhost"
must run 1 "CREATE ROLE reader; CREATE ROLE boss; CREATE ROLE junior WITH ADMIN boss; CREATE USER $users;
    ALTER USER ann IDENTIFIED BY 'secret' WITH MAX_USER_CONNECTIONS 3; GRANT reader TO $users, boss; GRANT SELECT ON d.* TO reader;
    GRANT UPDATE (id) ON d.t TO junior; GRANT EXECUTE ON PROCEDURE d.p TO ann; GRANT boss TO ann;
    SET DEFAULT ROLE reader FOR ann; SET DEFAULT ROLE reader FOR \`o'brien\`@localhost;
    SET DEFAULT ROLE reader FOR \`dom\\\\jörg\`@localhost; GRANT PROXY ON ann TO \`o'brien\`@localhost;
    GRANT PROXY ON ''@'%' TO importer@localhost WITH GRANT OPTION"
wanted=$(accounts 1)
all_have "roles, default roles and proxies" "$wanted"

must dump 1 --system=users >"$LS_WORK/plain.sql"
must dump 1 --system=users --insert-ignore >"$LS_WORK/ignore.sql"
must dump 1 --system=users --replace >"$LS_WORK/replace.sql"
must dump 1 --system=all --insert-ignore >"$LS_WORK/all.sql"
# restore DUMP ERROR [OPTION]. A single server has these errors too: for accounts that exist, and for the dump's INSTALL PLUGIN.
restore() {
    must run 1 "DROP USER IF EXISTS $users; DROP ROLE IF EXISTS reader, boss, junior"
    client 2 "${@:3}" <"$LS_WORK/$1.sql" 2>&1 | grep ^ERROR >"$LS_WORK/errors"
    expect "$1.sql is restored" only_errors "$2" "$LS_WORK/errors"
    all_have "  with the accounts of the dump" "$wanted"
}
only_errors() { ! grep -v "^ERROR $1 " "$2"; }
restore ignore none
restore all 1064 --force
restore plain 1396 --force
# That dump refuses to replace the account that restores it.
must run 1 "CREATE USER mover@localhost$IDENTIFIED; GRANT ALL ON *.* TO mover@localhost WITH GRANT OPTION;
    GRANT PROXY ON ''@'%' TO mover@localhost WITH GRANT OPTION"
wanted=$(accounts 1)
restore replace none --user=mover

as() { run 2 "$2" --user="$1"; }
must run 1 "CREATE USER self@localhost$IDENTIFIED; GRANT ALL ON *.* TO self@localhost WITH GRANT OPTION; CREATE USER plain@localhost$IDENTIFIED"
expect "CURRENT_USER and CURRENT_ROLE" as self "CREATE ROLE r1; CREATE ROLE r2 WITH ADMIN CURRENT_USER; SET ROLE r1;
    CREATE ROLE r3 WITH ADMIN CURRENT_ROLE; GRANT r2 TO CURRENT_ROLE(); GRANT INSERT ON d.* TO CURRENT_ROLE;
    GRANT DELETE ON d.* TO CURRENT_USER; GRANT CURRENT_ROLE TO ann; GRANT r3 TO CURRENT_USER(); REVOKE r2 FROM CURRENT_USER;
    GRANT PROXY ON CURRENT_USER TO ann, plain@localhost; REVOKE PROXY ON CURRENT_USER() FROM ann; SET DEFAULT ROLE r1;
    PREPARE s FROM 'ALTER USER CURRENT_USER() WITH MAX_USER_CONNECTIONS 7'; EXECUTE s; SET PASSWORD = PASSWORD('new');
    RENAME USER CURRENT_USER TO other@localhost"
holds "db WHERE user = 'r1' AND insert_priv = 'Y'"
holds "roles_mapping WHERE user = 'other' AND role = 'r3'"
holds "proxies_priv WHERE proxied_user = 'self'"
holds "user WHERE user = 'other' AND max_user_connections = 7 AND password = PASSWORD('new') AND default_role = 'r1'"
expect "a proxy that the account may not grant" eval "as plain 'GRANT PROXY ON root@localhost TO CURRENT_USER' 2>&1 | grep -q '^ERROR 1698'"
must run 1 "SET old_passwords = 1; CREATE USER old IDENTIFIED BY 'x'"
holds "user WHERE user = 'old' AND plugin = 'mysql_old_password'"
must run 1 "CREATE ALGORITHM = MERGE DEFINER = ann SQL SECURITY INVOKER VIEW d.v AS SELECT 1 FROM d.t; ALTER VIEW d.v AS SELECT 2 FROM d.t;
    CREATE VIEW IF NOT EXISTS d.v AS SELECT 3"
view="SET wsrep_sync_wait = 15; SHOW CREATE VIEW d.v"
expect_same "ALTER VIEW keeps the definer" "$(run 1 "$view")" "$(run 3 "$view")"
all_have "equal accounts" "$(accounts 2)"
for node in 1 2 3; do
    expect "node$node is Synced" node_is_synced $node
    expect_same "  and reports nothing" "[]" "$(status $node lockstep_ddl_mismatches)"
done
