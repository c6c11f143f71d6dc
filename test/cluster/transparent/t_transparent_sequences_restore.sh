# shellcheck shell=bash
# With cluster.transparent, a restore goes on above the values that were drawn since its backup, also in rolled-back transactions.
# shellcheck source=test/cluster/transparent/sequences.sh
. "$(dirname "$0")/transparent/sequences.sh"
# shellcheck source=test/cluster/lib/backup.sh
. "$(dirname "$0")/lib/backup.sh"
node_options "cluster.transparent=yes"
needs_patches "cluster.transparent"
test_begin
must with_plugin
if [[ $(mariadbd --version) != *"Ver 11.4."* ]]; then # its pseudo engine must not need a stand-in, which this plugin directory lacks
    must gcc -shared -fPIC -I/usr/include/mariadb/server -DNAME='"online_alter_log"' -o "$LS_WORK/plugins/alter_log.so" shims/handlerless.c
    must chmod a+rx "$LS_WORK/plugins/alter_log.so"
    NODE_CNF+=$'\nplugin-load-add=alter_log'
fi
must cluster_start 1
must sql 1 "CREATE DATABASE t; CREATE SEQUENCE t.s INCREMENT BY 50 CACHE 2"
must backs_up 0 1
must in_t 1 "CREATE SEQUENCE later INCREMENT BY -5"
expect_same "values are drawn after the backup" "1 51 101 -1" "$(draws 1 "BEGIN; SELECT NEXTVAL(s) FROM seq_1_to_3; SELECT NEXTVAL(later); ROLLBACK")"
must archive_all 1
node_kill 1
must restores_to 0 2 --to latest
must node_start 2 --wsrep-new-cluster
expect_same "a restore goes on above them" "201 -5001" "$(draws 2 "SELECT NEXTVAL(s), NEXTVAL(later)")"
