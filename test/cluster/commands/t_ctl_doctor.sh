# shellcheck shell=bash
# lockstepctl doctor is content with a sound cluster, and finds each mistake on the node that has it.
# shellcheck source=test/cluster/lib/doctor.sh
. "$(dirname "$0")/lib/doctor.sh"
NODE_OPTIONS="read.mode=quorum" # for the check of causal reads
ignoring_ddl_errors
without_read_wait
other_engines keep
test_begin
must with_plugin
must cluster_start 2
must node_wait 1
log_is_sized() { [ "$(status 2 lockstep_log_limit_bytes)" = $((64 << 20)) ]; }
must wait_until 30 log_is_sized
everywhere() { sql 1 "$1" && sql 2 "$1"; }
# These depend on the machine, and how busy it is.
measured=(--ignore round-trip --ignore sync-time --ignore flow-control --ignore disk-space)

expect "the defaults are not sound" ctl_exits 1 1 doctor --json "${measured[@]}"
expect "for three reasons" ctl_json '{f["check"] for f in j["findings"] if f["severity"] != "note"} == {"quorum", "apply-errors", "tls"}'
expect "two nodes of equal weight both are needed" finding quorum warning "node1 node2" "2 members"
expect "rsync is worth a note" finding sst-method note "node1 node2" "blocks writes"
expect "so is a small gcache.size" finding log-retention note "node1 node2" "gcache.size (64.0 MiB)"
must arbitrator_launch 3
must cluster_wait_size 3 1 2
must everywhere "SET GLOBAL wsrep_ignore_apply_errors=3"
expect "with the fixes, notes alone do not fail it" ctl_exits 0 1 doctor --ignore tls "${measured[@]}"
expect "and the summary says so" ctl_said '^0 errors, 0 warnings, [0-9]+ notes?\.$'
measurements() { examine 1 && ctl_json 'all(n["round_trip_ms"] is not None and n["sync_ms"] is not None for n in j["nodes"])' >/dev/null; }
expect "round trips and sync times are shown" wait_until 30 measurements

must client 1 --default-character-set=utf8mb4 <<'SQL'
CREATE DATABASE d; USE d;
CREATE TABLE t (a INT PRIMARY KEY); CREATE TABLE T (a INT); CREATE TABLE `it's ü``` (a INT UNIQUE);
CREATE TABLE promoted (a INT NOT NULL UNIQUE); CREATE VIEW v AS SELECT 1; CREATE SEQUENCE s INCREMENT BY 0;
CREATE TABLE m (a INT) ENGINE=MyISAM; CREATE TABLE h (a INT PRIMARY KEY, b TEXT UNIQUE);
CREATE USER nobody@'%';
SQL
must sql 2 "SET GLOBAL wsrep_provider_options='log.sync=none;pc.ignore_sb=yes;evs.suspect_timeout=PT7S;log.retention=PT10M';
    SET GLOBAL max_statement_time=600, lock_wait_timeout=60, wsrep_sst_method=skip, default_storage_engine=Aria,
        wsrep_trx_fragment_size=1000, wsrep_slave_threads=1, sql_mode='ANSI_QUOTES'"
must sql 1 "SET GLOBAL innodb_flush_log_at_trx_commit=1, innodb_flush_log_at_timeout=2, wsrep_provider_options='evs.inactive_timeout=PT15.0S'"
must client 1 -e "SET wsrep_sync_wait=1; $(yes 'SELECT 1;' | head -n 2000)" >/dev/null
must examine 1
expect "commits that no disk has" finding durability error node2 "are lost"
expect "split brain" finding split-brain error node2 pc.ignore_sb
expect "time-outs are no finding" ctl_json 'all(f["check"] != "applier-timeouts" for f in j["findings"])'
expect "no SST" finding sst-method error node2 skip
expect "the default storage engine" finding replication-settings warning node2 "default_storage_engine is Aria"
expect "streaming for all" finding slow-settings warning node2 wsrep_trx_fragment_size
expect "one applier" finding appliers note node2 "is 1"
expect "a short retention" finding log-retention note node2 "log.retention is 10 min"
expect "two syncs" finding double-sync note node1 "two syncs"
expect "frequent causal reads" finding causal-reads note node1 wsrep_sync_wait
expect "an option that only one node has set" finding differences warning "" "log.sync is 'majority' on node1; 'none' on node2"
expect "exactly the differences, and no other spelling of one period" ctl_json '{f["problem"].split()[0] for f in j["findings"]
    if f["check"] == "differences"} == {"log.sync", "evs.suspect_timeout", "sql_mode", "wsrep_sst_method", "pc.ignore_sb",
    "max_statement_time", "lock_wait_timeout", "default_storage_engine", "wsrep_trx_fragment_size",
    "innodb_flush_log_at_trx_commit", "innodb_flush_log_at_timeout"}'
expect "exactly the tables that need a change" ctl_json '{f["check"]: [t.replace(chr(96), "|") for t in f["tables"]]
    for f in j["findings"] if "tables" in f}
    == {"primary-key": ["|d|.|T|", "|d|.|it" + chr(39) + "s ü|||"], "storage-engine": ["|d|.|m|"]}'
expect "errors come first" ctl_json 'j["findings"][0]["severity"] == "error" and j["findings"][-1]["severity"] == "note"'

must tables_equal "1 2" d.t
must examine 1 --user nobody
expect "an account without privileges is told what it misses" finding privileges warning node1 "can see"
expect "and gets the rest" finding split-brain error node2 pc.ignore_sb
expect "a wrong password" ctl_exits 3 1 doctor --password=wrong
expect "is one line" ctl_said 'Access denied'
