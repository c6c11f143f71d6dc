# Counts the syncs that a statement costs its origin or another node. With PROVIDER set to Galera's it prints that one's counts.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
profile_without binlog "it has syncs of its own"
profile_without schema "its event writes meanwhile"
test_begin
need strace
must cluster_start 2
must sql 1 "CREATE DATABASE d; CREATE TABLE d.t (i INT PRIMARY KEY); CREATE USER u"
COUNT=100

# traces STATEMENT [NODE]: runs it COUNT times on node1, with & for the number, and watches that node or NODE.
traces() {
    local tracer
    strace -f -y -e trace=fsync,fdatasync,syncfs -o "$LS_WORK/syncs" -p "$(node_pid "${2:-1}")" 2>"$LS_WORK/strace" &
    tracer=$!
    must wait_until 20 grep -q attached "$LS_WORK/strace"
    must sql 1 "$(seq $COUNT | sed "s/.*/$1;/")"
    must sql "${2:-1}" "SET wsrep_sync_wait = 15; SHOW CREATE TABLE d.t" >/dev/null
    kill "$tracer"
    wait "$tracer"
    say "  $(grep -c 'sync.*(.*<' "$LS_WORK/syncs") syncs for $COUNT times $1:" \
        "$(sed -nE 's|.*sync[a-z]*\([0-9]+<[^>]*/([^/>]*)>.*|\1|p' "$LS_WORK/syncs" | sed -E 's/[0-9]+/N/g' | sort | uniq -c | xargs)"
}
# at_most FILE TENTHS: for each statement. The rest is for timers.
at_most() { [ "$(grep -c "sync.*(.*<.*$1" "$LS_WORK/syncs")" -le $((COUNT * $2 / 10)) ]; }

traces "GRANT SELECT ON d&.* TO u"
expect "a GRANT syncs grastate.dat once" at_most grastate 15
expect "  and replaces no file" at_most "/data>" 1
traces "CREATE TABLE IF NOT EXISTS d.t (i INT)"
expect "a CREATE TABLE that does nothing sets no mark" at_most grastate 1
expect "  and syncs no redo log" at_most ib_logfile 3
traces "LOCK TABLES d.t WRITE; \/*!40000 ALTER TABLE d.t DISABLE KEYS *\/; ALTER TABLE d.t ENABLE KEYS; UNLOCK TABLES" 2
expect "the statements around a dump's rows set no mark on another node" at_most grastate 1
traces "ALTER TABLE d.t DISABLE KEYS, ADD c& INT" 2
expect "  but one that also changes the table does" test "$(grep -c 'sync.*(.*<.*grastate' "$LS_WORK/syncs")" -ge $COUNT
traces "CREATE TABLE d.n& (i INT PRIMARY KEY)"
expect "a CREATE TABLE syncs grastate.dat once" at_most grastate 15
traces "DROP TABLE d.n&"
expect "and so does a DROP TABLE" at_most grastate 15
