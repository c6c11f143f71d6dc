# Equal keys conflict at each step of an upgrade from MariaDB 10.11 to 11.8, whose release 11.8.10 makes some keys differently.
# shellcheck shell=bash source=test/cluster/lib/streams.sh
. "$(dirname "$0")/lib/streams.sh"
# shellcheck source=test/cluster/lib/newer_series.sh
. "$(dirname "$0")/lib/newer_series.sh"
profile_without slow_syncs "the newer server runs on its own C library"
test_begin
newer_prepare
must cluster_start 2
pairs() { "$LS_ROOT/test/cluster/commits/key_pairs.py" "$(node_dir 1)/sock" "$(node_dir 2)/sock" "$@"; }
upgrade() { node_stop "$1" && PATH=$LS_WORK/newer:$PATH node_start "$1"; }
must sql 1 "CREATE DATABASE t; CREATE TABLE t.a (k INET4 PRIMARY KEY); CREATE TABLE t.gate (id SERIAL)"

must upgrade 1
expect "between the series" pairs protocols opaque

# The row gets its key under wsrep protocol 4, and its duplicate under that of the newer servers.
for name in early gate; do must session_open $name 1; done
must answers early "BEGIN; INSERT INTO t.a VALUES ('10.0.0.97')"
must upgrade 2
must answers gate "LOCK TABLES t.gate WRITE"
must sql 2 "BEGIN; INSERT INTO t.gate VALUES (); INSERT INTO t.a VALUES ('10.0.0.97'); COMMIT"
failures=$(status 1 wsrep_local_cert_failures) sent=$(status 1 wsrep_replicated)
has_risen() { [ "$(status 1 "$1")" -gt "$2" ]; }
session_send early COMMIT
must wait_until 30 has_risen wsrep_replicated "$sent"
must answers gate "UNLOCK TABLES"
expect "a transaction that outlasts the last older server gets error 1213" gets_deadlock early
expect "  from certification" has_risen wsrep_local_cert_failures "$failures"

expect "between the newer servers" pairs protocols opaque foreign
