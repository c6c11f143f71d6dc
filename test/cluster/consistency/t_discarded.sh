# A vote discards a commit that its client saw succeed: every node saves it and reports it, also after an SST, until the operator
# has put it back and dismissed it. A write-set that fails on its origin too is an ordinary conflict, and raises nothing.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/discarded.sh"
THREADS=1
test_begin
must with_plugin
must cluster_start 3
must health_start 1
must sql 1 "CREATE DATABASE t; CREATE TABLE t.held (id INT PRIMARY KEY); CREATE TABLE t.r (id INT PRIMARY KEY, v VARCHAR(20));
    CREATE TABLE t.k (v INT PRIMARY KEY, k VARCHAR(9) COLLATE latin1_german2_ci UNIQUE); INSERT INTO t.r VALUES (1, 'old')"
must tables_equal "1 2 3" t.held t.k t.r
metric_is() { health_get 1 /metrics | grep -qE "^$1\$"; }
page_has() { health_get 1 /health | jq --exit-status "$1" >/dev/null; }
is_quiet() {
    reports 0 1 2 3 && metric_is 'lockstep_discarded_commits 0' && page_has '.healthy and .discarded_commits == []' &&
        ctl_exits 0 1 status --json && ctl_json 'j["discarded_commits"] == []' && ctl_exits 0 1 discarded
}
vote_events() {
    sql "$1" "SELECT COUNT(*) FROM information_schema.session_status
        WHERE variable_name LIKE 'lockstep_event_row%' AND JSON_VALUE(variable_value, '$.kind') = 'vote'"
}

say "  all nodes fail alike"
# The server gives different keys for 'ß' and 'ss', which are equal here. node2 answers only after the result.
must session_open lock 2
session lock "LOCK TABLES t.held WRITE"
must sql 1 "INSERT INTO t.held VALUES (1); INSERT INTO t.k VALUES (1, 'ss')"
sql 2 "SET wsrep_sync_wait = 0; INSERT INTO t.k VALUES (2, _latin1 X'DF')" >"$LS_WORK/answer" 2>&1 &
writer=$!
must wait_until 10 log_says 1 "a majority has the same error"
expect "nothing is reported while the origin has yet to answer" reports 0 1 3
session_close lock
wait "$writer"
expect "the client gets an error" grep -qE '^ERROR (1213|1062) ' "$LS_WORK/answer"
must tables_equal "1 2 3" t.held t.k
expect "all is quiet" is_quiet
expect_same "also in the timelines" "0 0 0" "$(vote_events 1) $(vote_events 2) $(vote_events 3)"
must node_stop 2
must node_start 2
expect "and after the origin's restart" eventually is_quiet
expect_silent "no file is written" find "$LS_WORK" -name 'lockstep-discarded*'

say "  two nodes lack a row"
for i in 1 2; do must alone $i "DELETE FROM t.r WHERE id = 1"; done
expect "the client gets OK" sql 3 "BEGIN; INSERT INTO t.r VALUES (2, 'precious'); UPDATE t.r SET v = 'new' WHERE id = 1; COMMIT"
must wait_until 20 is_out 3
must wait_until 10 reports 1 1 2 3
seqno=$(listed 1 seqno)
must node_stop 3
must node_start 3
expect_same "the commit is lost" 0 "$(sql 3 "SELECT COUNT(*) FROM t.r")"
expect "the origin reports it after its SST" reports 1 3
file=$(listed 3 file)
expect "and has the file" test -s "$file"
expect_same "with the mode of the log" "$(stat -c %a "$(log_segments "$(node_dir 3)/data" | head -n 1)")" "$(stat -c %a "$file")"
if profile_has log_key; then expect "which is encrypted" eval "! grep -q precious '$file'"; fi
expect "status fails" ctl_exits 1 3 status
expect "and names it" ctl_said "A vote has discarded the commit at seqno $seqno from node3 \(.* on t.r"
must ctl_exits 1 3 status --json
expect "once, with three files" ctl_json "[p['code'] for p in j['problems']].count('discarded-commit') == 1 and
    [(c['seqno'], len(c['files'])) for c in j['discarded_commits']] == [($seqno, 3)]"
expect "the page names it" eventually page_has "(.healthy | not) and (.problems[0].title | test(\"seqno $seqno from node3\"))"
expect_different "so does the timeline" 0 "$(vote_events 1)"
expect "the metrics count it" metric_is 'lockstep_discarded_commits 1'
expect "and name it" metric_is "lockstep_discarded_commit_time_seconds\{seqno=\"$seqno\",member=\"node3\"\} [0-9]+"
expect "the node stays in rotation" health_is 1 / 200

say "  the operator puts it back"
expect "the rows can be shown" exits_with 0 as_printed 1 '^lockstepctl log show'
expect "with their columns" ctl_said "v=.precious"
expect "it is refused while the row is missing" exits_with 4 put_back 3
expect_same "and changes nothing" 0 "$(sql 3 "SELECT COUNT(*) FROM t.r")"
must sql 3 "INSERT INTO t.r VALUES (1, 'OLD')"
expect "and if the row has changed since, if only in its case" exits_with 4 put_back 3
expect "which it names" ctl_said "a row of .t...r. \(.id. = 1\) was changed"
expect_same "the later change stays" "1 OLD" "$(sql 3 "SELECT GROUP_CONCAT(id, ' ', v) FROM t.r")"
must sql 3 "UPDATE t.r SET v = 'old'"
expect "a dry run finds the commit in a log too" ctl_exits 0 1 discarded put-back "$seqno" --dry-run
expect "but no other seqno" ctl_exits 4 1 discarded put-back $((seqno - 1)) --yes
expect "then it succeeds" put_back 3
expect "on all nodes" tables_equal "1 2 3" t.r
expect_same "with all its rows" "1 new,2 precious" "$(sql 1 "SELECT GROUP_CONCAT(id, ' ', v ORDER BY id) FROM t.r")"
expect "and only once" exits_with 4 put_back 3
expect "a seqno that is not listed is not dismissed" ctl_exits 4 1 discarded dismiss $((seqno + 1)) --yes
expect "the commit is dismissed" dismiss 3
expect "all is quiet again" eventually is_quiet
expect "the file stays" test -s "$file"
