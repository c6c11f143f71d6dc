# The scrub finds a damaged row by itself. The cluster is then not healthy, but stays in rotation, and `repair` makes it
# equal again while all nodes write.
# shellcheck shell=bash source=test/cluster/lib/scrub.sh
. "$(dirname "$0")/lib/scrub.sh"
metric_is() { health_get 2 /metrics | grep -qxE "$1"; }
page_has() { health_get 2 /health >"$LS_WORK/ctl.out" && ctl_json "$1"; }

test_begin
must with_plugin
must cluster_start 3
must health_start 2
must busy_tables
must keys_table 1 t.k
for i in 1 2 3; do scrub_start "$i" --interval=2s --duty=50; done
must busy_start 1 2
load_start w 3 t.k

must eventually status_has "s.get('result') == 'equal' and s['nodes'] == 3"
expect "status says when" eventually ctl_exits 0 3 status
expect "... in a sentence" ctl_said '^The nodes were last proved equal [0-9]+ s ago'
expect "so do the metrics" eventually metric_is 'lockstep_scrub_equal_age_seconds [0-9]{1,3}'

must alone 3 "UPDATE busy.hot SET n = 4711 WHERE id = 2"
expect "it finds a row that one node has changed" is_known hot
expect "status is an error" ctl_exits 1 2 status
expect_same "... that names the table, the node and the fix" \
    "error    The rows of table busy.hot differ on node3: run 'lockstepctl repair busy.hot'" "$(grep '^error' "$LS_WORK/ctl.out")"
expect "the page is not healthy" eventually page_has "not j['healthy'] and j['problems'][0]['code'] == 'difference'"
expect "the metrics count it" metric_is 'lockstep_differences 1'
expect "the load balancer keeps the node" eventually health_is 2 / 200

expect "repair without --yes changes nothing" ctl_exits 4 1 repair busy.hot --max-pause=30s
expect "... and shows its plan" ctl_said '^    node3: update 1 row \(key 2\)$'
expect "repair makes the nodes equal" repairs 0 busy.hot
expect_same "node3 has the majority's value" 0 "$(sql 3 "SELECT n FROM busy.hot WHERE id = 2")"
expect "its old row is saved" grep -q '^INSERT INTO .busy.\..hot. .* VALUES (2, 4711, 0);$' "$LS_WORK/saved.sql"
expect "the cluster is healthy again" eventually status_has "j['healthy'] and d == []"
for name in busy1 busy2 w; do load_stop "$name"; done
for i in 1 2 3; do must scrub_stop "$i"; done
expect "no write is lost" nothing_lost w 1 t.k
expect "the nodes are equal" tables_equal "1 2 3" busy.hot busy.queue t.k
