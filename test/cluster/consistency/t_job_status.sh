# The status of a job, posted to one node, is shown by all: by a joiner too, and after a restart of the whole cluster.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"

# post NODE NAME VERSION JSON
post() { sql "$1" "SET GLOBAL wsrep_provider_options='job.status=$2,$3,$(printf %s "$4" | od -An -v -tx1 | tr -d ' \n')'"; }
shows() { [[ $(status "$1" "lockstep_job_$2") = *"$3"* ]]; }
all_show() { eventually shows 1 "$@" && eventually shows 2 "$@" && eventually shows 3 "$@"; }
is_refused() { "$@" 2>&1 | grep -q '^ERROR 1210 '; }

test_begin
must with_plugin
must cluster_prepare 3
must node_start 1 --wsrep-new-cluster
must node_start 2
seqno=$(status 1 wsrep_last_committed)
must post 1 scrub -1 '{"equal":1000,"text":"a;b=c é"}'
expect "the other node shows it, with its poster" eventually shows 2 scrub '"text":"a;b=c \\u00E9","node":"node1"'
expect_same "it takes no seqno" "$seqno" "$(status 1 wsrep_last_committed)"
must node_start 3
expect "a joiner learns it" eventually shows 3 scrub '"equal":1000'

must post 3 scrub 7 '{"equal":1}'
expect "a post that names another version changes nothing" shows 3 scrub '"equal":1000'
must post 3 scrub "$(status 3 lockstep_job_scrub | sed 's/.*"version":\([0-9]*\).*/\1/')" '{"equal":2000}'
expect "one that names the current version replaces it everywhere" all_show scrub '"equal":2000,"node":"node3"'
long=$(printf 'x%.0s' $(seq 1689))
must post 2 other -1 "{\"text\":\"$long\"}"
expect "the longest status arrives whole" all_show other "\"$long\""
expect "a longer one is refused" is_refused post 2 other -1 "{\"text\":\"x$long\"}"
expect "so is one that is no object" is_refused post 2 other -1 '[1]'
expect "and an invalid name" is_refused post 2 Other -1 '{}'
must post 2 other -1 ''
expect "a removal reaches all nodes" all_show other '"removed":true'

must health_start 2
expect "status has it" ctl_exits 0 1 status --json
expect "... under jobs" ctl_json 'j["jobs"]["scrub"]["equal"] == 2000'
expect "so have the metrics" grep -q '^lockstep_scrub_equal_age_seconds [0-9]\{10\}$' <(health_get 2 /metrics)
must health_stop 2

must node_stop 3
must node_stop 2
must node_stop 1
must node_start 1 --wsrep-new-cluster
expect "it outlasts a stop of all nodes" shows 1 scrub '"equal":2000'

# Each of these posts follows a save, after which a job's progress would wait for half a minute.
is_saved() { grep -q "\"name\":\"$1\".*\"seqno\":$2" "$(node_dir 1)/data/lockstep-jobs.dat"; }
must post 1 differences -1 '{"seqno":76}'
must wait_until 60 is_saved differences 76
for job in backup backup_test restore; do
    must post 1 $job -1 '{"seqno":77}'
    expect "the status of $job is saved at once" wait_until 8 is_saved $job 77
done
node_kill 1
must node_start 1
expect "a request for a new backup outlasts a crash" shows 1 restore '"seqno":77'
