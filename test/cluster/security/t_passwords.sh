# No statement leaves its password in an error log, a GRA file or the write-set log, whether it succeeds or fails. Both nodes
# get the same hashes, and the origin's validation plugins still see each password. Node 2 has no patches.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
NODE_CNF+=$'\nplugin-maturity=unknown'
test_begin
must with_plugin
must gcc -shared -fPIC -o "$LS_WORK/static_plugin.so" security/static_plugin.c
NODE_PRELOAD=$LS_WORK/static_plugin.so
UNPATCHED_NODES=2 must cluster_prepare 2
must cp /usr/lib/mysql/plugin/{auth_ed25519,simple_password_check,password_reuse_check}.so "$LS_WORK/plugins/"
[ ! -e /usr/lib/mysql/plugin/auth_parsec.so ] || must cp /usr/lib/mysql/plugin/auth_parsec.so "$LS_WORK/plugins/"
must cluster_launch
must sql 1 "INSTALL SONAME 'auth_ed25519'; CREATE DATABASE shop; CREATE TABLE shop.t (id INT PRIMARY KEY); CREATE ROLE reader"

# as NODE USER PASSWORD SQL
as() { MYSQL_PWD=$3 mariadb --no-defaults --user="$2" --socket="$(node_dir "$1")/sock" --skip-ssl -Ne "$4"; }
settle() { sql 1 "SET wsrep_sync_wait=1; DO (SELECT 1 FROM shop.t)" && sql 2 "SET wsrep_sync_wait=1; DO (SELECT 1 FROM shop.t)"; }
logs_in() { settle && as 1 "$1" "$2" "DO 1" && as 2 "$1" "$2" "DO 1"; }
sets() { sql 1 "$3" && logs_in "$1" "$2"; }
# gives USER PASSWORD STATEMENT
gives() { expect "$3" sets "$@"; }
accounts() {
    sql "$1" "SELECT User, JSON_EXTRACT(Priv, '$.plugin', '$.authentication_string', '$.auth_or') FROM mysql.global_priv
        WHERE User LIKE 'u%' ORDER BY 1"
}
are_equal() { settle && [ -n "$(accounts 1)" ] && [ "$(accounts 1)" = "$(accounts 2)" ]; }
# An origin's binary log may have them, as a single server's does.
files_with() { grep -rlsa -- "$1" "$(node_dir 1)" "$(node_dir 2)" | grep -v "/data/.*bin\.0" || true; }
# Node 2 has logged only node 1's statements so far.
binlog_lacks() { ! grep -qsa -- "$1" "$(node_dir 2)"/data/*bin.0*; }

say "  statements that succeed"
gives u1 Marker-1 "CREATE USER u1@localhost IDENTIFIED BY 'Marker-1'"
gives u1 "Marker-'\"\\%"$'\t' "ALTER USER u1@localhost IDENTIFIED BY 'Marker-''\"\\%\\t' PASSWORD EXPIRE NEVER"
gives u1 'Marker-\t' "SET sql_mode=NO_BACKSLASH_ESCAPES; CREATE OR REPLACE USER u1@localhost IDENTIFIED BY'Marker-\\t'"
gives u1 Marker-2 "SET PASSWORD FOR u1@LOCALHOST = PASSWORD(\"Marker-2\")"
gives u2 Marker-4 "GRANT SELECT ON shop.* TO u1@localhost IDENTIFIED BY 'Marker-3', 'u2'@'localhost' IDENTIFIED BY 'Marker-4'"
gives u2 Marker-5 "GRANT reader TO u2@localhost IDENTIFIED WITH mysql_native_password AS PASSWORD('Marker-5')"
gives u3 Marker-6 "CREATE USER u3@localhost IDENTIFIED VIA ed25519 USING PASSWORD('Marker-6') OR unix_socket"
gives u3 Marker-7 "SET PASSWORD FOR u3@localhost = PASSWORD('Marker-7')"
gives u2 Marker-8 "EXECUTE IMMEDIATE 'SET STATEMENT lock_wait_timeout=9 FOR ALTER USER u2@localhost IDENTIFIED BY ''Marker-8'''"
gives u2 Marker-9 "PREPARE s FROM 'ALTER USER u2@localhost IDENTIFIED BY ''Marker-9'''; EXECUTE s; EXECUTE s"
expect "an account changes its own" as 1 u3 Marker-7 "SET PASSWORD = PASSWORD('Marker-10')"
expect "  and keeps its plugin" logs_in u3 Marker-10
must sql 1 "CREATE USER u11@localhost IDENTIFIED VIA unix_socket OR ed25519 USING PASSWORD('Marker-13')"
sql 1 "SET PASSWORD FOR u11@localhost = PASSWORD('Marker-14')" 2>/dev/null
expect "behind a plugin without passwords, where the server may report an error too" logs_in u11 Marker-14
must sql 1 "CREATE USER u4@localhost; SET PASSWORD FOR u4@localhost = OLD_PASSWORD('Marker 11')"
must client 1 --default-character-set=sjis --binary-mode <<<"CREATE USER u5@localhost IDENTIFIED BY 'Marker-"$'\x95\x5c'"';"
expect "the hashes are equal" are_equal
[ ! -e "$LS_WORK/plugins/auth_parsec.so" ] || must sql 1 "INSTALL SONAME 'auth_parsec'"
for plugin in $(sql 1 "SELECT plugin_name FROM information_schema.plugins WHERE plugin_name IN ('parsec', 'caching_sha2_password')"); do
    gives salted Marker-12 "CREATE OR REPLACE USER salted@localhost IDENTIFIED VIA $plugin USING PASSWORD('Marker-12')"
done
expect "an applier's binary log has no password" binlog_lacks Marker
# has USER VALUE...: both nodes have this plugin and hash for it.
has() { are_equal && sql 2 "SELECT plugin, authentication_string FROM mysql.user WHERE user = '$1'" | xargs | grep -qxF -- "${*:2}"; }
for node in 1 2; do
    expect "a plugin that is linked into the server, on node$node" \
        sql $node "CREATE OR REPLACE USER u12 IDENTIFIED VIA reversed USING PASSWORD('Marker-$node')"
    expect "  gives its hash" has u12 reversed "$node-rekraM"
    must sql $node "SET old_passwords = 1; CREATE OR REPLACE USER u13 IDENTIFIED BY 'Marker-$node';
        SET old_passwords = 0; CREATE OR REPLACE USER u15; SET STATEMENT old_passwords = 1 FOR SET PASSWORD FOR u15 = PASSWORD('Marker-$node')"
    old="mysql_old_password $(sql 1 "SELECT OLD_PASSWORD('Marker-$node')")"
    expect "the session's old_passwords counts" has u13 "$old"
    expect "  for SET PASSWORD" has u15 "$old"
done

say "  statements that fail"
expect "a user that exists" refused 1396 1 "CREATE USER u1@localhost IDENTIFIED BY 'Marker-20'"
expect "  and one that is missing" refused 1396 1 "ALTER USER nobody IDENTIFIED BY 'Marker-21'"
expect "  also for SET PASSWORD" refused 1133 1 "SET PASSWORD FOR nobody = PASSWORD('Marker-22')"
expect "one of two" refused 1396 1 "CREATE USER u1@localhost IDENTIFIED BY 'Marker-23', u6@localhost IDENTIFIED BY 'Marker-24'"
expect "  creates the other, as on a single server" logs_in u6 Marker-24
expect "a plugin that is not loaded" refused 1524 1 "CREATE USER u7 IDENTIFIED VIA missing USING PASSWORD('Marker-25')"
must sql 1 "CREATE SERVER s FOREIGN DATA WRAPPER mysql OPTIONS (HOST 'h', USER 'u'); CREATE PROCEDURE shop.p() DO 1"
expect "a server that exists" refused 1476 1 "CREATE SERVER s FOREIGN DATA WRAPPER mysql OPTIONS (HOST 'h', PASSWORD 'Stored-1')"
expect "a procedure" refused 1304 1 "CREATE PROCEDURE shop.p() CREATE USER u8 IDENTIFIED BY 'Stored-2'"
expect "a table" refused 1050 1 "CREATE TABLE shop.t (id INT PRIMARY KEY) CONNECTION='mysql://u:Stored-3@h/d/t'"

say "  validation"
must sql 1 "INSTALL SONAME 'simple_password_check'"
gives u1 Marker-30 "ALTER USER u1@localhost IDENTIFIED BY 'Marker-30'"
expect "a weak password is rejected" refused '\(1819\|1396\)' 1 "ALTER USER u1@localhost IDENTIFIED BY 'Marker'"
expect "  in GRANT" refused 1819 1 "GRANT SELECT ON shop.* TO u1@localhost IDENTIFIED BY 'Marker'"
expect "  in SET PASSWORD" refused 1819 1 "SET PASSWORD FOR u1@localhost = PASSWORD('Marker')"
expect "  behind another plugin" refused 1180 1 "SET PASSWORD FOR u11@localhost = PASSWORD('Marker')"
expect "  on both nodes" logs_in u1 Marker-30
hash=$(sql 1 "SELECT PASSWORD('Marker')")
native() { echo "mysql_native_password $(sql 1 "SELECT PASSWORD('$1')")"; }
lacks() { are_equal && [ "$(sql 2 "SELECT COUNT(*) FROM mysql.user WHERE user = '$1'")" = 0 ]; }
for node in 1 2; do
    say "  a single server's errors and partial results, on node$node"
    for weak in "BY 'Marker'" "BY PASSWORD '$hash'"; do
        error=1819
        [ "$weak" = "BY 'Marker'" ] || error=1290
        must sql $node "DROP USER IF EXISTS u20, u21, u22, u23"
        expect "$weak beside a good password" refused $error $node "CREATE USER u21 IDENTIFIED BY 'Marker-40', u20 IDENTIFIED $weak"
        expect "  creates one account" eval "lacks u20 && has u21 '$(native Marker-40)'"
        expect "  IF EXISTS hides its rejection" sql $node "ALTER USER IF EXISTS u21 IDENTIFIED $weak ACCOUNT LOCK"
        expect "    which changes no node" has u21 "$(native Marker-40)"
        expect "  IF NOT EXISTS does not check it" sql $node "CREATE USER IF NOT EXISTS u21 IDENTIFIED $weak, u22 IDENTIFIED BY 'Marker-41'"
        expect "  IF EXISTS of two accounts" sql $node "ALTER USER IF EXISTS u21 IDENTIFIED $weak, u22 IDENTIFIED BY 'Marker-42'"
        expect "    changes the other" eval "has u21 '$(native Marker-40)' && has u22 '$(native Marker-42)'"
        expect "  in GRANT" refused $error $node "GRANT SELECT ON shop.* TO u23 IDENTIFIED BY 'Marker-43', u22 IDENTIFIED $weak"
        expect "    with the same result" eval "has u22 '$(native Marker-42)' && has u23 '$(native Marker-43)'"
        expect "  OR REPLACE" refused 1180 $node "CREATE OR REPLACE USER u21 IDENTIFIED $weak"
        expect "    keeps the account" has u21 "$(native Marker-40)"
    done
done
expect "a hash behind another plugin" refused 1180 1 "SET PASSWORD FOR u11@localhost = '$hash'"
gives u1 Marker-32 "CREATE OR REPLACE USER u1@localhost IDENTIFIED BY 'Marker-32'"
must sql 1 "INSTALL SONAME 'password_reuse_check'"
gives u1 Marker-33 "ALTER USER u1@localhost IDENTIFIED BY 'Marker-33'"
gives u1 Marker-34 "ALTER USER u1@localhost IDENTIFIED BY 'Marker-34'"
expect "a used password is rejected" eval "! sql 1 \"ALTER USER u1@localhost IDENTIFIED BY 'Marker-33'\" 2>/dev/null"
expect "  also behind IF EXISTS" sql 1 "ALTER USER IF EXISTS u1@localhost IDENTIFIED BY 'Marker-33'"
expect "  on both nodes" logs_in u1 Marker-34
gives u1 Marker-37 "ALTER USER IF EXISTS u1@localhost IDENTIFIED BY 'Marker-37'"
expect "that plugin needs a statement for each account" refused 1180 1 "CREATE USER u9 IDENTIFIED BY 'Marker-35', u10 IDENTIFIED BY 'Marker-36'"
gives u9 Marker-35 "CREATE USER u9@localhost IDENTIFIED BY 'Marker-35'"

say "  the result"
expect "the accounts are equal" are_equal
expect "both nodes are still members" cluster_has_size 2 2
expect_same "  and report no mismatch" "[] []" "$(status 1 lockstep_ddl_mismatches) $(status 2 lockstep_ddl_mismatches)"
expect_same "  nor a difference" "[]" "$(status 1 lockstep_ddl_differences)"
profile_has log_key || expect_different "the search finds statements in the write-set log" "-" "$(files_with 'ALTER USER u1' | grep '\.sst$')"
expect_silent "no file has a password" files_with Marker
expect_silent "those of failed definitions are in the write-set log alone" eval "files_with Stored- | sed '/lockstep-[0-9]*\.sst$/d'"
