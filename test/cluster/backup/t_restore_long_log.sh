# A restore from an encrypted bucket needs no disk for the whole log, and does not take a log that is gone for an empty one.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
need unshare
test_begin
NODE_OPTIONS="gcache.size=8M" # for small segments
must cluster_start 1
store=(file://"$LS_WORK/bucket" --archive-key-file "$LS_WORK/key")
(umask 077 && echo "1;$(openssl rand -hex 32)" >"$LS_WORK/key")
must sql 1 "CREATE DATABASE t; CREATE TABLE t.a (id INT PRIMARY KEY, n INT, b LONGBLOB); INSERT INTO t.a VALUES (1, 0, REPEAT('x', 100000))"
must exits_with 0 connected 1 backup "${store[@]}"
must sql 1 "SET GLOBAL innodb_flush_log_at_timeout = 180" # the log keeps ten times this

# About 60 MB, with a stream whose commit needs many earlier segments again, and an ALTER TABLE that is built ahead.
updates() { for _ in $(seq "$1"); do echo "UPDATE t.a SET n = n + 1;"; done; }
must client 1 <<<"$(updates 120) SET wsrep_trx_fragment_size = 1; BEGIN; $(updates 60) COMMIT; SET wsrep_trx_fragment_size = 0; $(updates 120)"
must sql 1 "SET GLOBAL wsrep_provider_options = 'ddl.build_min_size=0'; ALTER TABLE t.a ADD built INT DEFAULT 7, FORCE; UPDATE t.a SET built = 8"
last=$(status 1 wsrep_last_committed)
is_complete() { exits_with 0 on 1 archive "${store[@]}" --once && exits_with 0 on 1 log --from "${store[@]}" --seqno "$last"; }
must eventually is_complete

mkdir "$LS_WORK/scratch"
cat >"$LS_WORK/small_disk" <<SCRIPT
#!/bin/sh
exec unshare --mount --propagation $(mounts_propagation) sh -ec 'mount -t tmpfs -o size=24m tmpfs "$LS_WORK/scratch"; exec "\$@"' sh "$(ctl_program)" "\$@"
SCRIPT
chmod +x "$LS_WORK/small_disk"
restores() { new_machine 2 && exits_with "$1" on 2 restore "${store[@]}" --datadir "$(node_dir 2)/data" --to latest --yes "${@:2}"; }
equals_cluster() { node_start 2 --wsrep-new-cluster && tables_equal "1 2" t.a; }
CTL=$LS_WORK/small_disk expect "a log that is larger than the disk restores" restores 0 --scratch "$LS_WORK/scratch"
expect "to the cluster's rows" eval "test -d $(node_dir 2)/data && equals_cluster"

rm -r "$LS_WORK/bucket/log"
expect "without the archived log, the latest point is incomplete" restores 1
expect "and the restore says why" ctl_said "the archive had a log in timeline 1, which is missing"
