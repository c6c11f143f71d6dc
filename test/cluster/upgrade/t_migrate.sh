# lockstepctl migrate takes a cluster under load from Galera to Lockstep and back, with no SST and no lost commit.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/migrate.sh"
test_begin
NODE_OPTIONS="evs.send_window=512"
must cluster_prepare 3
for i in 1 2 3; do must use_galera "$i"; done
must cluster_launch
must keys_table 1 t.k
must sql 1 "CREATE SEQUENCE t.s NOCACHE ENGINE=InnoDB"
must mark_files 1 2 3

expect "check finds the cluster ready" ctl_exits 0 1 migrate check
expect "and names the option that has no effect" ctl_said "node1, node., node.: These options can stay, and have no effect: evs.send_window=512\\.$"
expect "and asks for no change of a sequence" test -z "$(grep "INCREMENT BY" "$LS_WORK/ctl.out")"
printf '[mysqld]\nreplicate_ignore_db = t\n' >"$LS_WORK/filter.cnf"
must sql 2 "SET GLOBAL init_connect = 'INSERT INTO t.k VALUES (UUID())'"
in_space 1 "$(ctl_program)" --defaults-file="$LS_WORK/filter.cnf" --user=app --socket="$(node_dir 1)/sock" migrate check >"$LS_WORK/ctl.out"
expect_same "what would refuse the start is a blocker" 1 $?
expect "  a filter" ctl_said "^blocker +node1: Lockstep does not start with replicate_ignore_db"
expect "  an init_connect" ctl_said "^blocker +node2: Lockstep does not start with an init_connect"
must sql 2 "SET GLOBAL init_connect = ''"
expect "a dry run succeeds" migrate 0 fence --to lockstep --dry-run
expect "the wrong direction is refused" migrate 4 fence --to galera --yes
expect "and neither has fenced" sql 2 "INSERT INTO t.k VALUES ('still open')"

# go PROVIDER
go() {
    load_start "$1" 2 t.k
    must load_grows "$1"
    must migrate 0 fence --to "$1" --yes
    load_stop "$1"
    expect "to $1: even root is refused" refused 1047 3 "INSERT INTO t.k VALUES ('fenced')"
    expect "to $1: the fence can be repeated" migrate 0 fence --to "$1" --yes --json
    expect "to $1: and still knows all nodes" ctl_json 'j["isolated"] and len(j["steps"][0]["nodes"]) == 3'
    must follow_steps "$1"
    expect "to $1: verify has measured the outage" ctl_json 'j["nodes"] == 3 and j["pause_seconds"] > 0'
    say "    $(cat "$LS_WORK/ctl.out")"
    expect "to $1: no node has received an SST" kept_files 1 2 3
    for i in 1 2 3; do must sql "$i" "INSERT INTO t.k VALUES ('$1 $i')"; done
    expect "to $1: nothing acknowledged is lost" nothing_lost "$1" 3 t.k
    expect "to $1: the same rows everywhere" tables_equal "1 2 3" t.k
}

go lockstep
[ "${PATCHES:-}" = no ] || expect "the sequence is safe" log_says 3 "cluster.transparent is on"
must sql 2 "SET wsrep_on = OFF; ALTER TABLE mysql.innodb_table_stats FORCE"
expect "verify can be repeated" migrate 0 verify
expect "and takes what mariadb-upgrade does for no SST" ctl_said "^No node has received an SST"
expect "a repeated fence does not stop the new cluster" migrate 4 fence --to lockstep --yes

for i in 1 2 3; do must sed -i 's/^wsrep-provider-options="/&ack.level=all;/' "$(node_dir "$i")/my.cnf"; done
must sql 2 "SET GLOBAL wsrep_provider_options='ack.level=all'"
expect "check looks at the way back" ctl_exits 0 1 migrate check
expect "and names our own option" ctl_said "node2: Galera does not start with these options.*ack.level=all"
expect "and the sequence, which Galera does not keep unique" ctl_said "ALTER SEQUENCE .t.\\..s. INCREMENT BY 0"
go galera
