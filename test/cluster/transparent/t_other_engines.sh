# shellcheck shell=bash
# cluster.other_engines is one setting of the cluster, with or without cluster.transparent, and outlasts restarts and restores.
# shellcheck source=test/cluster/lib/transparent.sh
. "$(dirname "$0")/lib/transparent.sh"
# shellcheck source=test/cluster/lib/backup.sh
. "$(dirname "$0")/lib/backup.sh"
without_switch
test_begin
[ "${PATCHES:-}" != no ] || test_skip "a node without patches has no cluster.transparent"
must with_plugin
is() { for i in "${@:2}"; do [ "$(status "$i" lockstep_other_engines)" = "$1" ] || return 1; done; }
choose() { ctl_exits 0 "$2" set "cluster.other_engines=$1" && wait_until 30 is "${1,,}" "${@:2}"; }
new_engine() { sql "$1" "CREATE OR REPLACE TABLE t.n (id INT PRIMARY KEY) ENGINE=MyISAM; SHOW CREATE TABLE t.n" | grep -oP 'ENGINE=\K\w+'; }

NODE_OPTIONS+="cluster.other_engines=keep;" must cluster_prepare 1
NODE_OPTIONS="cluster.other_engines=refuse;" must node_prepare 2
must node_start 1 --wsrep-new-cluster
must node_start 2
expect "an option file that differs is named" log_says 2 "has cluster.other_engines=refuse, which only a new cluster takes"
must sql 1 "CREATE DATABASE t; CREATE TABLE t.old (id INT PRIMARY KEY) ENGINE=Aria; CREATE TABLE t.plain (id INT PRIMARY KEY)"
expect "the first node's value holds" is keep 1 2
must transparent_set yes 1 2
must choose convert 1 2
expect_same "convert holds with the switch on" InnoDB "$(new_engine 2)"
for wrong in "other_engines=innodb:convert, refuse or keep" "transparent=enabled:yes or no"; do
    expect "cluster.${wrong%:*} is refused" ctl_exits 3 1 set "cluster.${wrong%:*}"
    expect "with the values that work" ctl_said "expected ${wrong#*:}"
done

must choose KEEP 2 1
expect_same "keep holds with the switch on" MyISAM "$(new_engine 1)"
must choose refuse 1 2
for statement in "CREATE TABLE t.a (id INT) ENGINE=MEMORY" "SET default_storage_engine = Aria; CREATE TABLE t.a SELECT 1 id" \
    "CREATE TABLE t.a LIKE t.old" "CREATE OR REPLACE TABLE t.plain (id INT) ENGINE=MyISAM" "ALTER TABLE t.plain ENGINE=MyISAM"; do
    expect "refused: $statement" grep -q "^ERROR 1180 .*cluster.other_engines=refuse" <<<"$(sql 2 "$statement" 2>&1)"
done
expect "other tables are not" sql 2 "CREATE TABLE IF NOT EXISTS t.old (id INT) ENGINE=Aria; ALTER TABLE t.old ENGINE=MyISAM;
    CREATE TEMPORARY TABLE t.scratch (id INT) ENGINE=MEMORY; CREATE TABLE t.a LIKE t.plain; DROP TABLE t.old, t.n"
must transparent_set no 1 2
expect "a choice outlasts the switch" is refuse 1 2
must ctl_exits 0 1 status --json
expect "status has it" ctl_json "j['other_engines'] == 'refuse'"
must node_stop 2

must backs_up 0 1
must restores_to 0 3 --to latest --dry-run --json
expect "so has a backup" ctl_json "j['other_engines'] == 'refuse'"
must choose convert 1
expect_same "convert holds with the switch off" InnoDB "$(new_engine 1)"
must archive_all 1
must node_stop 1
NODE_OPTIONS="cluster.other_engines=keep;" must restores_to 0 3 --to latest
must node_start 3 --wsrep-new-cluster
expect "a restore has the archive's value, whatever the option file says" is convert 3
must node_stop 3
NODE_OPTIONS="cluster.other_engines=Refuse;" CLUSTER=new must node_prepare 4
must node_start 4 --wsrep-new-cluster
expect "a new cluster takes the option file's" is refuse 4
