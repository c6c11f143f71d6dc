# Each kind of commit costs its origin as many syncs as the table in docs/reference/single-sync.md says, with and without log_bin.
# One client commits, so no two commits share a sync.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
[ "${PATCHES:-}" != no ] || test_skip "a node without patches always keeps InnoDB's sync"
# shellcheck source=test/cluster/lib/early.sh
. "$(dirname "$0")/lib/early.sh"
profile_without binlog "the test adds it"
profile_without schema "its event writes meanwhile"
test_begin
need strace
must hold_prepare
must cluster_prepare 3
must node_start 1 --wsrep-new-cluster
COUNT=30
must sql 1 "CREATE DATABASE d; USE d; CREATE TABLE t (id SERIAL, n INT, b MEDIUMBLOB); CREATE TABLE fired LIKE t;
    CREATE TABLE parent (id INT PRIMARY KEY); CREATE TABLE child (id INT, FOREIGN KEY (id) REFERENCES parent (id) ON UPDATE CASCADE);
    CREATE TABLE doc (id SERIAL, n INT, w TEXT, FULLTEXT (w)); CREATE TABLE numbered (FTS_DOC_ID SERIAL, w TEXT, FULLTEXT (w));
    INSERT INTO t (n) VALUES (0); INSERT INTO parent VALUES (0); INSERT INTO child VALUES (0); INSERT INTO doc VALUES (1, 0, 'apple')"
must client 1 d <<<"DELIMITER //
    CREATE TRIGGER saves BEFORE INSERT ON fired FOR EACH ROW BEGIN SAVEPOINT s; INSERT INTO t (n) VALUES (1); END//"

insert="INSERT INTO t (n) VALUES (1)"
saved="BEGIN; SAVEPOINT s; $insert; RELEASE SAVEPOINT s; COMMIT"
always_synced="INSERT INTO numbered (w) VALUES ('pear')"
plain=("$insert" "$saved"
    "UPDATE t SET n = n + 1 WHERE id = 1"
    "BEGIN; $insert; DELETE FROM t WHERE id = LAST_INSERT_ID(); $insert; COMMIT"
    "BEGIN; $insert; SAVEPOINT s; $insert; ROLLBACK TO s; COMMIT"
    "INSERT INTO fired (n) VALUES (1)"
    "INSERT INTO doc (w) VALUES ('pear')"
    "UPDATE doc SET n = n + 1 WHERE id = 1"
    "UPDATE parent SET id = id + 1"
    "INSERT INTO t (b) VALUES (REPEAT('x', 20000))")

manual_rows() { sed -n '/^| Setting or commit/,/^$/p' "$LS_ROOT/docs/reference/single-sync.md" | tail -n +3 | grep .; }
trace_begin() {
    : >"$LS_WORK/strace"
    strace -f -y -e trace=fsync,fdatasync,msync,syncfs,sync_file_range -o "$LS_WORK/syncs" -p "$(node_pid 1)" 2>"$LS_WORK/strace" &
    tracer=$!
    wait_until 20 grep -q attached "$LS_WORK/strace"
}
trace_end() { kill "$tracer" && wait "$tracer"; }
syncs() { grep -c 'sync[a-z_]*(' "$LS_WORK/syncs"; }

# costs SYNCS TRANSACTION: on average, and rounded, because timers sync too.
costs() {
    local before
    before=$(syncs)
    yes "$2;" | head -n $COUNT | client 1 d || return 1
    found=$((($(syncs) - before + COUNT / 2) / COUNT))
    [ "$found" = "$1" ]
}
costs_thrice() { costs "$@" || costs "$@" || costs "$@" || ! say "    it costs $found"; }

# follows ROW FLUSH TRANSACTION...: ROW is the start of the manual's row. $more is what the binary log adds.
follows() {
    local row=$1 flush=$2 transaction wanted
    shift 2
    wanted=$(manual_rows | awk -v row="| $row" 'index($0, row) == 1' | tee -a "$LS_WORK/checked" | cut -d '|' -f 4)
    must test "$wanted" -ge 0
    must sql 1 "SET GLOBAL innodb_flush_log_at_trx_commit = $flush"
    for transaction; do
        expect "$((wanted + more)) at flush $flush$setting: $transaction" costs_thrice $((wanted + more)) "$transaction"
    done
}

# restart OPTIONS [ARGUMENT...]: node1, with these options of the provider and of the server.
restart() {
    [ -z "${tracer:-}" ] || trace_end
    setting=" $*"
    node_stop 1 && LOCKSTEP_PROVIDER_OPTIONS+=$1 node_start 1 --wsrep-new-cluster "${@:2}" && trace_begin
}

more=0
# shellcheck disable=SC2016 # the manual's quotes
for binlog in --skip-log-bin --log-bin=bin; do
    must restart "" $binlog
    for flush in 0 1; do
        follows "Any other commit" $flush "${plain[@]}"
        follows "A write that is" $flush "$always_synced" "BEGIN; SAVEPOINT s; $always_synced; COMMIT"
        more=$flush follows "A write that is" $flush "UPDATE doc SET w = UUID() WHERE id = 1"
    done
    follows "Any other commit" 2 "$insert" "$saved"
    more=$([ $binlog = --skip-log-bin ] && echo 0 || echo 1) follows "A write that is" 3 "$insert" "$saved"

    must restart cluster.managed=no $binlog
    follows '`cluster.managed=no`' 0 "$insert" "$saved"
    follows "A write that is" 1 "$insert" "$saved"
    must sql 1 "SET GLOBAL wsrep_provider_options = 'log.sync=none'"
    setting+=" log.sync=none"
    follows '`log.sync=none`, flush 0' 0 "$insert" "$saved"
    follows 'Any other with `log.sync=none`' 1 "$insert" "$saved"
done

must restart "" --log-bin=bin --sync-binlog=1
more=1
follows "Any other commit" 1 "$insert" "$saved"

must restart ""
for i in 2 3; do must node_start "$i"; done
more=0 setting=" beside a late node"
hold 3
for flush in 0 1; do follows "A [node is late]" "$flush" "$insert" "$saved"; done
let_go
trace_end
expect_same "each row of the manual's table was checked" "$(manual_rows | sort)" "$(sort -u "$LS_WORK/checked")"
