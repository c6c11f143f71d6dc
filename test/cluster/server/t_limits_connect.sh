# DDL on a CONNECT table by an account without FILE is refused, and changes no node.
# shellcheck shell=bash source=test/cluster/lib/streams.sh
. "$(dirname "$0")/lib/streams.sh"
test_begin

# The package is only unpacked, because its option file would load the plugin into other tests' servers.
unpacked=$LS_WORK/connect
must mkdir "$unpacked"
(cd "$unpacked" && apt-get -qq download "mariadb-plugin-connect=$(dpkg-query -W mariadb-server | cut -f 2)" libodbc2 libltdl7 2>/dev/null) ||
    test_skip "apt-get cannot download this server's mariadb-plugin-connect"
for package in "$unpacked"/*.deb; do must dpkg-deb --extract "$package" "$unpacked"; done
LD_LIBRARY_PATH=$(dirname "$unpacked"/usr/lib/*/libodbc.so.2)
export LD_LIBRARY_PATH
NODE_CNF="plugin-load-add=ha_connect"
must with_plugin
must cp "$unpacked/usr/lib/mysql/plugin/ha_connect.so" "$LS_WORK/plugins"
must cluster_start 3
must sql 1 "CREATE DATABASE t; CREATE USER trusted$IDENTIFIED, plain$IDENTIFIED; GRANT ALL ON t.* TO trusted, plain; GRANT FILE ON *.* TO trusted"

creates() { client 1 --user="$1" -e "CREATE TABLE t.$1 (n INT NOT NULL) ENGINE=CONNECT TABLE_TYPE=CSV FILE_NAME='$1.csv'"; }
exists_on() { counts 1 "$2" "information_schema.tables WHERE table_schema = 't' AND table_name = '$1'"; }
expect "an account with FILE creates the table" creates trusted
expect "  on all nodes" exists_on trusted "1 2 3"
must sql 1 "CREATE TABLE t.usual (n INT NOT NULL)"
is_denied() { grep -qE "^ERROR (1045|1227) " <<<"$(client 1 --user=plain t -e "$1" 2>&1)"; }
for statement in "CREATE TABLE plain (n INT NOT NULL) ENGINE=CONNECT TABLE_TYPE=CSV FILE_NAME='plain.csv'" \
    "SET default_storage_engine = CONNECT; CREATE TABLE plain (n INT NOT NULL) TABLE_TYPE=CSV FILE_NAME='plain.csv'" \
    "ALTER TABLE usual ENGINE=CONNECT TABLE_TYPE=CSV FILE_NAME='plain.csv'" "RENAME TABLE trusted TO plain" "DROP TABLE trusted"; do
    expect "without it: $statement" is_denied "$statement"
    expect "  and no node has changed" counts 2 "1 2 3" \
        "information_schema.tables WHERE table_schema = 't' AND (table_name, engine) IN (('trusted', 'CONNECT'), ('usual', 'InnoDB'))"
    expect "  or has a new table" counts 2 "1 2 3" "information_schema.tables WHERE table_schema = 't'"
done
expect "all nodes stay" cluster_has_size 1 3
