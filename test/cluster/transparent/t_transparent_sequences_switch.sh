# shellcheck shell=bash
# Sequences go on above their highest value when cluster.transparent is turned on, also above what only one node's row had. One with
# INCREMENT BY 0 repeats nothing while the switch is turned on and off under load. With it off, a plain sequence is refused as before.
# shellcheck source=test/cluster/transparent/sequences.sh
. "$(dirname "$0")/transparent/sequences.sh"
# shellcheck source=test/cluster/lib/doctor.sh
. "$(dirname "$0")/lib/doctor.sh"
without_switch
test_begin
must with_plugin
must cluster_start 3
must sql 1 "CREATE DATABASE t; USE t; CREATE SEQUENCE zero INCREMENT BY 0 CACHE 5; CREATE SEQUENCE single INCREMENT BY 0 NOCACHE;
    CREATE SEQUENCE pooled INCREMENT BY 50 NOCACHE; CREATE TABLE r (id BIGINT PRIMARY KEY DEFAULT NEXTVAL(zero))"
must sql 3 "SET wsrep_sync_wait = 15; SELECT 1 FROM t.r; SET wsrep_on = OFF; CREATE SEQUENCE t.own; DO NEXTVAL(t.own)"
expect "with the switch off, a plain sequence is refused" refused 1235 1 "CREATE SEQUENCE t.plain"

must session_open open 2
session open "USE t; BEGIN; SELECT CONCAT('p', NEXTVAL(pooled)) FROM seq_1_to_3" >>"$LS_WORK/drawn"
must draws 3 "BEGIN; SELECT NEXTVAL(zero) FROM seq_1_to_12; ROLLBACK"
must transparent_set yes 1 2 3
expect_same "values of a transaction that is still open are skipped" p151 "$(draws 1 "SELECT CONCAT('p', NEXTVAL(pooled))")"
must draws 1 "SELECT NEXTVAL(zero) FROM seq_1_to_50"
expect "and those of one that was rolled back" never_repeated 66
must session open "COMMIT"
session_close open
expect "the rows are equal" rows_are_equal "1 2 3" zero pooled
expect "a sequence that one node alone has evicts none" cluster_has_size 1 3
must sql 3 "SET wsrep_on = OFF; DROP SEQUENCE t.own"
must examine 1
expect "doctor has nothing to say of sequences" ctl_json "not [f for f in j['findings'] if f['check'] == 'sequences']"

pids=()
for i in 1 2 3; do
    while [ ! -e "$LS_WORK/stop" ]; do
        echo "BEGIN; SELECT NEXTVAL(zero); SELECT CONCAT('s', NEXTVAL(single)); ROLLBACK; INSERT INTO r VALUES () RETURNING id;"
        sleep 0.01
    done | client "$i" --batch --skip-column-names --unbuffered t >"$LS_WORK/values$i" &
    pids+=($!)
done
has_lines() { [ "$(wc -l <"$LS_WORK/values$1")" -ge "$2" ]; }
all_go_on() {
    local i
    for i in 1 2 3; do wait_until 60 has_lines $i $(($(wc -l <"$LS_WORK/values$i") + 30)) || return 1; done
}
for value in no yes no yes no yes; do
    all_go_on || break
    transparent_set $value 1 2 3 || break
done
expect "all nodes draw after six changes" all_go_on
expect "  the last of which holds" transparent_is ON 1 2 3
touch "$LS_WORK/stop"
for pid in "${pids[@]}"; do expect "without an error" wait "$pid"; done
cat "$LS_WORK"/values? >>"$LS_WORK/drawn"
expect "and no value twice" never_repeated 600

must transparent_set no 1 2 3
expect_same "with the switch off again, each node has its own offset" 3 "$(for i in 1 2 3; do in_t $i "SELECT NEXTVAL(zero) % 3"; done | sort -u | wc -l)"
expect "and a plain sequence is refused" refused 1235 1 "CREATE SEQUENCE t.plain"
