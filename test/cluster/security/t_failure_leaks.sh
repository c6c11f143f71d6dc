# shellcheck shell=bash
# Failures leave no secret in a file: neither a password that stood in place of a hash, nor the rows that a node with an encrypted
# log could not apply.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
NODE_CNF+=$'\nplugin-maturity=unknown'
test_begin
profile_has log_key && test_skip "it searches a log that is in clear"
must with_plugin
must cluster_prepare 3
must cp /usr/lib/mysql/plugin/auth_ed25519.so "$LS_WORK/plugins/"
must cluster_launch
must sql 1 "INSTALL SONAME 'auth_ed25519'; CREATE DATABASE t; CREATE TABLE t.t (id INT PRIMARY KEY); INSERT INTO t.t VALUES (1), (2);
    CREATE USER u; CREATE USER e IDENTIFIED VIA ed25519"
files_with() { grep -rlsa -- "$1" "$(node_dir 2)" "$(node_dir 3)" || true; }
copies_on() { find "$(node_dir "$1")/data" -name 'GRA_*'; }

say "  a password in place of a hash"
expect "SET PASSWORD fails as on a single server" refused 1372 1 "SET PASSWORD FOR u = 'Marker-1'"
expect "  and so does CREATE USER" refused 1372 1 "CREATE USER v IDENTIFIED BY PASSWORD 'Marker-2'"
expect "  with a plugin" refused 1372 1 "CREATE USER v IDENTIFIED WITH mysql_native_password AS 'Marker-3'"
expect "  and GRANT" refused 1372 1 "GRANT SELECT ON t.* TO u IDENTIFIED BY PASSWORD 'Marker-4'"
hash=ZIgUREUg5PVgQ6LskhXmO+eZLS0nC8be6HPjYWR4YJY
must sql 1 "SET PASSWORD FOR e = '$hash'; CREATE USER f IDENTIFIED VIA ed25519 USING '$hash'; CREATE USER g IDENTIFIED BY PASSWORD 'invalid'"
expect_same "the hashes of another plugin reach the other nodes" 2 \
    "$(sql 2 "SET wsrep_sync_wait=1; SELECT COUNT(*) FROM mysql.user WHERE authentication_string = '$hash'")"
expect_different "the search finds statements" "-" "$(files_with 'CREATE USER f')"
expect_silent "no file has a password" files_with Marker

say "  rows that cannot be applied"
echo "1;$(openssl rand -hex 32)" >"$LS_WORK/keys"
must chmod 600 "$LS_WORK/keys"
must server_owns "$LS_WORK/keys"
must sql 3 "SET GLOBAL wsrep_provider_options='log.key_file=$LS_WORK/keys'"
for i in 2 3; do must sql $i "SET wsrep_on=OFF; DELETE FROM t.t WHERE id = 1"; done
must sql 1 "DELETE FROM t.t WHERE id = 1"
must tables_equal "1 2 3" t.t
expect_different "a node without a key keeps the server's copy" "-" "$(copies_on 2)"
if [ "${PATCHES:-}" = no ]; then
    copies_on 3 | xargs -r rm
else
    expect "one with a key does not, after an ignored error" wait_until 30 eval "! copies_on 3 | grep -q ."
fi
must sql 3 "SET wsrep_on=OFF; INSERT INTO t.t VALUES (3)"
must sql 1 "INSERT INTO t.t VALUES (3)"
must cluster_wait_size 2 1 2
expect_silent "nor after a vote" copies_on 3
