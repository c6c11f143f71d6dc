# `migrate check` and `doctor` say what a commit and a causal read cost, and `migrate switch --tune` makes that true: the
# servers' own syncs are counted. Each sync of lockstepctl takes 20 ms more here, as on a slow disk.
# shellcheck shell=bash source=test/cluster/lib/doctor.sh
. "$(dirname "$0")/lib/doctor.sh"
. "$(dirname "$0")/lib/migrate.sh"
test_begin
NODE_CNF=$'log-bin=bin\nlog-slave-updates\ninnodb-flush-log-at-trx-commit=1'
must with_plugin
must cluster_prepare 2
for i in 1 2; do
    must use_galera $i
    must sed -i '/lockstep.status/d; s/writer.disabled_file=[^;]*;//' "$(node_dir $i)/my.cnf"
done
must cluster_launch
must keys_table 1 t.k
must gcc -D_GNU_SOURCE -shared -fPIC -o "$LS_WORK/slow.so" "$LS_ROOT/test/bench/sync_delay.c"
on_slow_disk() { LD_PRELOAD=$(tool_preload "$LS_WORK/slow.so") LS_SYNC_DELAY_US=20000 "$@"; }
note() { ctl_json "any(f['level'] == 'note' and __import__('re').search(r'''$1''', f['text']) for f in j['findings'])"; }
at_least() { echo "([$1-9]\\d|\\d{3,})\\.\\d+ ms"; } # tens of milliseconds

must ctl_exits 0 1 migrate check --json
expect "check counts one sync, despite log_bin" note "and 1 sync .*as with Galera"
must sql 1 "SET GLOBAL innodb_flush_log_at_trx_commit = 3"
must on_slow_disk ctl_exits 0 1 migrate check --json
expect "check has timed the disk and the network" note "data disk takes $(at_least 2)\\. A round trip to a quorum takes \\d"
expect "and adds up two syncs, or one" note "2 syncs \\(about $(at_least 4)\\).*--tune safe. saves that sync \\(about $(at_least 2)"
expect "no read is causal so far" eval "! note 'Reads use wsrep_sync_wait' >/dev/null"
expect_silent "it leaves no file" find "$(node_dir 1)/data" -user root -newer "$LS_WORK/slow.so"
yes "SELECT 1 FROM t.k;" | head -n 1100 | must client 2 --init-command="SET wsrep_sync_wait = 1"
must ctl_exits 0 1 migrate check --json
expect "check sees the causal reads of sessions" note "Reads use wsrep_sync_wait.*under a lease.*read.mode=quorum.*about \\d"

# switch_with TUNE
switch_with() {
    must node_stop 2
    must node_stop 1
    for i in 1 2; do must run_switch $i lockstep --tune "$1"; done
    must node_start 1 --wsrep-new-cluster
    must node_start 2
}
# InnoDB's syncs on node 1 for 200 commits, in hundreds.
innodb_syncs() {
    local before
    before=$(status 1 Innodb_data_fsyncs)
    yes "INSERT INTO t.k VALUES (UUID());" | head -n 200 | client 1 && echo $((($(status 1 Innodb_data_fsyncs) - before) / 100))
}
costs() { examine 1 && ctl_json "all($1 for n in j['nodes'][:1])"; }

switch_with safe
expect_same "--tune safe: InnoDB does not sync at commit, despite log_bin" 0 "$(innodb_syncs)"
expect "doctor counts one sync and a round trip" eventually costs \
    "n['commit_syncs'] == 1 and n['causal_read_ms'] == 0 and n['commit_ms'] > n['sync_ms']"
expect "and finds no fault with it" no_finding durability double-sync
must sql 1 "SET GLOBAL innodb_flush_log_at_trx_commit = 1"
expect "with flush=1 it counts one too" costs "n['commit_syncs'] == 1"
must sql 1 "SET GLOBAL innodb_flush_log_at_timeout = 2"
expect "and two where InnoDB keeps its sync" costs "n['commit_syncs'] == 2"
as_printed double-sync "" 1

switch_with galera
expect_same "--tune galera: the log is not synced, and reads use leases" "none lease" \
    "$(status 1 lockstep_log_sync) $(status 1 lockstep_read_mode)"
expect "doctor counts no sync, and no wait for a read" eventually costs "n['commit_syncs'] == 0 and n['causal_read_ms'] == 0"
advised durability "" "Remove cluster.guarantees=galera and restart, or set innodb_flush_log_at_trx_commit=1"
for i in 1 2; do must sql $i "SET GLOBAL innodb_flush_log_at_trx_commit = 1"; done
advised durability "sync_binlog is 0" "Set sync_binlog=1"
for i in 1 2; do must sql $i "SET GLOBAL sync_binlog = 1"; done
cured
for i in 1 2; do must sql $i "SET GLOBAL sync_binlog = 0"; done
must on_slow_disk examine 1
expect "doctor times the disk itself then" ctl_json "j['nodes'][0]['commit_syncs'] == 1 and j['nodes'][0]['commit_ms'] >= 20"

must node_stop 2
must sed -i 's/cluster.guarantees=galera/log.sync=majority;&/' "$(node_dir 2)/my.cnf"
must node_start 2
expect_same "an option of its own takes precedence" "majority lease" "$(status 2 lockstep_log_sync) $(status 2 lockstep_read_mode)"
