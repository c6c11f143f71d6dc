# status asks for a new backup after each event that an earlier one cannot be restored across, and after no other.
# shellcheck shell=bash source=test/cluster/lib/scrub.sh
. "$(dirname "$0")/lib/scrub.sh"
. "$(dirname "$0")/lib/backup.sh"

warns() { wait_until 90 status_warns 1 "newest backup may not restore.*$1.*Run 'lockstepctl backup'" >/dev/null; }
has_obstacle() { status_has "'restore' in j['jobs']" >/dev/null; }
stays_quiet() { ! wait_until "$1" has_obstacle >/dev/null && eventually backups_are_healthy 1; }
backup_ends_it() { exits_with 0 connected 2 backup && eventually eval '! has_obstacle' && stays_quiet 5; }
damage() { alone 3 "UPDATE t.a SET v = v + 1 WHERE id = 1"; }

ignoring_ddl_errors
test_begin
must with_plugin
must gcc -shared -fPIC -o "$LS_WORK/hold_ddl.so" shims/hold_ddl.c
NODE_PRELOAD=$LS_WORK/hold_ddl.so
must cluster_start 3
must sql 1 "CREATE DATABASE t; CREATE TABLE t.a (id INT PRIMARY KEY, v INT) SELECT seq AS id, 0 AS v FROM t.seq_1_to_50; CREATE TABLE t.b LIKE t.a"
for i in 1 2; do
    includes_options $i
    must sets_up 0 $i "$LS_WORK/archive" --backup-test-every 0 --backup-every 7d
done
must exits_with 0 connected 2 backup
archiver_start 1

must damage
must repairs 0 t.a
must refused 1050 1 "CREATE TABLE t.a (i INT)"
expect "a whole repair, and DDL that fails everywhere, are no obstacles" stays_quiet 22

must damage
must repair_stops_before repair_rows_ 1 t.a
must repair_ends 137 KILL
expect "a killed repair" warns "interrupted repair"
must ctl_exits 0 1 verify t.a --max-pause=30s
expect "... until a backup" backup_ends_it

must damage
must ctl_exits 1 1 verify t.a --max-pause=30s
must alone 3 "UPDATE t.a SET v = 0"
must ctl_exits 0 1 verify t.a --max-pause=30s
expect "a difference that has ended outside of the log" warns "without a repair"
expect "... until a backup" backup_ends_it

must damage
must alone 2 "UPDATE t.a SET v = 2 WHERE id = 50"
must ctl_exits 1 1 verify t.a --max-pause=30s
must alone 2 "UPDATE t.a SET v = 0"
must repairs 0 t.a
expect "... also if a repair has ended the rest of it" warns "without a repair"
expect "... until a backup" backup_ends_it

must alone 2 "CREATE TABLE t.one (i INT PRIMARY KEY)"
must sql 1 "CREATE TABLE t.one (i INT PRIMARY KEY)"
mismatch=$(status 1 wsrep_last_committed)
expect "DDL that failed on one node" warns "which result of that DDL"
expect "a backup says that it may be of the wrong node" answers 0 "may have the wrong ones" 2 backup
must ctl_exits 0 1 set "ddl.dismiss=$mismatch"
expect "... and another is due when the report ends" warns "definitions may have differed"
expect "... until a backup" backup_ends_it

for i in 1 2 3; do echo "./t/b.frm" >"$(node_dir "$i")/data/hold_ddl"; done
sql 1 "RENAME TABLE t.b TO t.c" 2>/dev/null &
for i in 1 2 3; do must wait_until 30 test -e "$(node_dir "$i")/data/hold_ddl.reached"; done
for i in 1 2 3; do node_kill "$i"; done
rm -f "$LS_WORK"/n?/data/hold_ddl*
for i in 1 2 3; do node_launch "$i"; done
for i in 1 2 3; do must node_wait "$i" 180; done
echo "!include $(node_dir 1)/conf.d/backup.cnf" >>"$(node_dir 3)/my.cnf"
for i in 2 3; do archiver_start $i; done # only the recovery source has kept its log
expect "DDL that an outage has interrupted" warns "which result of that DDL"
expect "... until a backup" backup_ends_it

archiver_kill 3
must alone 3 "DELETE FROM t.a WHERE id = 2"
must sql 1 "UPDATE t.a SET v = 2 WHERE id = 2"
expect "a node that is voted out" warns "could not apply"
expect "the timer takes no second backup within an hour" eval "exits_with 0 connected 2 backup run && has_obstacle"
expect "but long before the next planned one" off_by 1 exits_with 0 connected 2 backup run
expect "... which ends the warning" eventually eval '! has_obstacle'
