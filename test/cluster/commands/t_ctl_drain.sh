# shellcheck shell=bash
# status shows a drain at once, and drain says when no health endpoint heeds it. Namespaces keep other programs' ports away.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
test_begin
must with_plugin
must spaces_make 2
must cluster_start 2
drained() { ctl_exits 0 "$1" status --json && ctl_json "[n['drained'] for n in j['nodes']] == [$2, False]"; }
must eventually drained 2 False

expect "a drain without an endpoint warns" eval "ctl_exits 0 1 drain --timeout=0 && ctl_said 'No health endpoint runs for node1'"
expect "and does not call the node drained" ctl_said "may still get clients"
for from in 1 2 1 2; do
    must ctl_exits 0 1 undrain
    expect "node$from shows an undrain at once" drained "$from" False
    must ctl_exits 0 1 drain --timeout=0
    expect "and a drain" drained "$from" True
done

must health_start 1
expect "the daemon is found at any port" ctl_exits 0 1 drain --timeout=0 --json
expect "as the JSON says" ctl_json 'j["health_endpoint"] is True'
must health_stop 1

echo "listen = [::1]" >"$LS_WORK/health.conf"
health_url() { echo "http://[::1]:$(node_health_port "$1")$2"; }
expect "the daemon listens at an IPv6 address in brackets" health_start 1 --config "$LS_WORK/health.conf"
expect "and answers there" health_is 1 / 503
