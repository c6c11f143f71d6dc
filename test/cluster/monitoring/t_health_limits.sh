# DDL that hangs on one node fails its check, and status reports a writer that refuses connections.
# shellcheck shell=bash source=test/cluster/lib/keeps_writer.sh
. "$(dirname "$0")/lib/keeps_writer.sh"
# shellcheck source=test/cluster/lib/doctor.sh
. "$(dirname "$0")/lib/doctor.sh"
test_begin
must gcc -shared -fPIC -o "$LS_WORK/hold_ddl.so" "$LS_ROOT"/test/cluster/{shims/hold_ddl,monitoring/no_names}.c
NODE_PRELOAD=$LS_WORK/hold_ddl.so
NODE_CNF+=$'\nskip-name-resolve=0'
proxied_cluster

say "  DDL hangs on a node"
echo l.frm >"$(node_dir 3)/data/hold_ddl"
must sql 1 "ALTER TABLE t.l FORCE, ALGORITHM=COPY"
expect "it fails its check" wait_until 20 health_is 3 / 503
expect "and is no longer busy" wait_until 5 shows 3 lockstep_apply_busy OFF
must wait_until 20 shows 3 lockstep_long_ddl ALTER
expect "status is not healthy" ctl_exits 1 1 status
expect "and names that node" ctl_said "node3.*is stalled in ALTER TABLE t.l"
rm "$(node_dir 3)/data/hold_ddl"
expect "it is up once the DDL has ended" wait_until 20 health_is 3 / 200

refused() { through 3306 -e "DO 1" 2>&1 | grep -q "$1"; }

say "  a port check blocks the proxy's host"
must sql 1 "SET GLOBAL max_connect_errors = 2"
checks_port() { in_space 4 bash -c 'exec 3<>/dev/tcp/127.0.0.1/3306 && head -c 1 <&3' >/dev/null; }
for _ in 1 2 3 4; do checks_port; done
must wait_until 10 refused 1129
expect "status is not healthy" ctl_exits 1 2 status
expect "and names the host" ctl_said "node1.*refuses connections from 10.0.0.4.*FLUSH HOSTS"
as_printed connections "blocks their host" 1 2 3
must sql 1 "FLUSH HOSTS"
for _ in 1 2 3 4; do checks_port; done
expect "that advice works" uses 1

say "  max_connections"
must sql 1 "SET GLOBAL max_connections = 10"
session_open admin 1
must session admin "DO 1"
sleepers=()
is_full() {
    through 3306 -e "DO SLEEP(100)" 2>/dev/null &
    sleepers+=($!)
    refused 1040
}
must wait_until 30 is_full
expect "the health endpoint reports it" wait_until 5 eval "health_get 1 /health | grep -q 'has reached max_connections'"
expect "status on another node is not healthy" ctl_exits 1 2 status --json
expect "and has the error" ctl_json 'any((p["code"], p["level"]) == ("refuses-connections", "error") for p in j["problems"])'
must session admin "SET GLOBAL max_connections = 100"
expect "so does status" ctl_exits 1 2 status
expect "with the cause" ctl_said "node1.*refuses new connections.*lockstepctl set"
advised connections "reached max_connections" "Raise max_connections with \`lockstepctl set\`"
must sql 1 "$(sql 1 "SELECT CONCAT('KILL ', ID, ';') FROM information_schema.PROCESSLIST WHERE INFO LIKE 'DO SLEEP%'")"
wait "${sleepers[@]}"
expect "both reports end" eventually ctl_exits 0 2 status
cured
