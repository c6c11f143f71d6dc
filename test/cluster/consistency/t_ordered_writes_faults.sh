# Writes to the mysql schema reach nodes of the previous release and without patches, outlast a crash under LOCK TABLES, and are restored.
# shellcheck shell=bash source=test/cluster/lib/upgrades.sh
. "$(dirname "$0")/lib/upgrades.sh"
. "$(dirname "$0")/lib/backup.sh"
test_begin
[ "${PATCHES:-}" != no ] || test_skip "a node without patches only applies such writes"
UNPATCHED_NODES=3
cluster_of_release $PREVIOUS
for i in 1 3; do must node_stop $i && must node_start $i; done
must backs_up 0 1
all() { for i in 1 2 3; do sql $i "SET wsrep_sync_wait = 15; $1"; done | xargs; }
grants() { all "SELECT GROUP_CONCAT(Db ORDER BY Db) FROM mysql.db WHERE User = 'u'"; }
grant="INSERT INTO mysql.db (Host, User, Db) VALUES ('h', 'u',"

expect "node1 takes writes with variables, parameters and a password" sql 1 "CREATE USER u@h, gone@h; SET @db = 'a', @n = 1.5; $grant CONCAT(@db, @n));
    EXECUTE IMMEDIATE \"$grant ?)\" USING 'b'; DELETE FROM mysql.user WHERE User = 'gone';
    UPDATE mysql.global_priv SET Priv = JSON_SET(Priv, '\$.authentication_string', PASSWORD('hush-hush')) WHERE User = 'u'"
expect_same "  which all nodes have" "a1.5,b a1.5,b a1.5,b 1 1 1" \
    "$(grants) $(all "SELECT authentication_string = PASSWORD('hush-hush') FROM mysql.user WHERE User IN ('u', 'gone')")"
must ctl_exits 0 1 log --json
expect "the log has the password's hash alone" eval "ctl_said 'UPDATE mysql.global_priv' && ! ctl_said hush-hush"

must session_open locker 1
must is_silent session locker "LOCK TABLES mysql.db WRITE; $grant 'c')"
must sql 2 "INSERT INTO t.k VALUES ('later')"
must wait_until 30 eval "[ \"\$(sql 1 \"SELECT COUNT(*) FROM t.k WHERE k = 'later'\")\" = 1 ]"
log_mark 1
must node_kill 1
must node_start 1
expect "a node that crashes under LOCK TABLES needs no SST" came_back_by_ist 1
expect_same "  and has kept the write" "a1.5,b,c a1.5,b,c a1.5,b,c" "$(grants)"

setsid "$(ctl_program)" --defaults-file="$(node_dir 1)/my.cnf" archive "$LS_WORK/archive" &
LS_PID[archiver]=$!
disown $!
must sql 1 "SET @db = 'd'; $grant @db); FLUSH PRIVILEGES"
mkdir "$LS_WORK/scratch"
expect "a restore equals the cluster" exits_with 0 connected 1 backup test "$LS_WORK/archive" --scratch "$LS_WORK/scratch" --max-pause 30s
