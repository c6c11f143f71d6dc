# shellcheck shell=bash
# A node has each set of patches wholly or not at all. It keeps every safety check without the other two sets, and runs without
# patches if its build lacks any part of that set, or passes a wrapper by.
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
[[ ${PATCHES:-} != no ]] || test_skip "it is about the patches"
profile_without compression "its plugin loads only into its own release"
node_options "cluster.transparent=no"
test_begin
must with_plugin
must gcc -shared -fPIC -I/usr/include/mariadb/server -o "$LS_WORK/plugins/handlerless.so" "$LS_ROOT/test/cluster/shims/handlerless.c"
must chmod a+rx "$LS_WORK/plugins/handlerless.so"
must cluster_prepare 1
must mkdir -m 755 "$LS_WORK/bin"
stock=$(command -v mariadbd)
PATH=$LS_WORK/bin:$PATH
unknown=--version=5.7.99 # hides the packager

server_with() { node_stop 1 && "$LS_ROOT/test/cluster/programs/other_server.py" "$stock" "$LS_WORK/bin/mariadbd" "$@"; }
start() { log_mark 1 && node_start 1 --wsrep-new-cluster "$@"; }
# shows MODE REGEX: its mode, and what it lacks.
shows() { grep -E "^$1 $2\$" <<<"$(status 1 lockstep_server_mode) $(status 1 lockstep_server_missing)"; }
# has_problems CODE JSON: status exits with that code, and has these levels of problems with the server.
has_problems() {
    ctl_exits "$1" 1 status --json && ctl_json "[p['level'] for p in j['problems'] if p['code'] in ('server-internals', 'server-features')] == $2"
}
is_safe() {
    expect "  it takes rows" sql 1 "CREATE OR REPLACE DATABASE d; CREATE TABLE d.t (id SERIAL); INSERT INTO d.t VALUES (); ALTER TABLE d.t FORCE"
    expect "  and refuses to discard a tablespace on one node" refused 1180 1 "ALTER TABLE d.t DISCARD TABLESPACE"
    expect "  and rows outside InnoDB" refused 1180 1 "INSERT INTO sys.sys_config (variable) VALUES ('own')"
}

must server_with hide _Z21wsrep_create_applierslb
must start
expect "a server that lacks a symbol for speed names that set" shows patched "speed: .*single-sync.*missing: _Z21wsrep_create_applierslb."
is_safe
expect "  and is healthy, with a note" eventually has_problems 0 "['note']"

must server_with hide _ZN7handler11get_dup_keyEi
must start
expect "one that lacks a symbol for cluster.transparent names that set" shows patched "transparent: .*transparent-locks.*get_dup_key.*"
is_safe

must server_with hide _ZN7handler11get_dup_keyEi binlog_filter
must start "$unknown"
expect "one can lack both" shows patched "transparent: .*; speed: .*"
is_safe

must server_with hide error_handler_hook
must start
expect "one that lacks a symbol for safety runs without patches" shows unpatched "safety: .*missing: error_handler_hook."
expect "  and takes no writes until it has a binary log" refused 1180 1 "INSERT INTO d.t VALUES ()"
advice=$(sed -n 's/.*takes no writes.*under \[mysqld\]: //p' "$(node_log 1)" | tail -n 1)
mapfile -t lines < <(xargs printf -- '--%s\n' <<<"$advice")

must server_with idle thr_set_sync_wait_callback
must start "$unknown" "${lines[@]}"
expect "so does an unknown build that does not call a wrapper" shows unpatched "safety: .*a call through the slot of before_sync_wait.*"
expect "  and it says so" log_adds 1 "Warning.*does without these sets of patches.*safety: this node runs without patches"
is_safe
expect "  and status warns" eventually has_problems 1 "['warning']"

must server_with shift thd_kill_timeout
log_mark 1
node_launch 1 --wsrep-new-cluster "${lines[@]}"
if [[ $("$stock" --version) = *+deb1[23]u* ]]; then
    expect "a known build whose hook does not fit serves no client" wait_until 60 log_adds 1 "aborts before it accepts clients"
    must wait_until 30 node_is_dead 1
    must sed -i 's/safe_to_bootstrap: 0/safe_to_bootstrap: 1/' "$(node_dir 1)/data/grastate.dat"
    node_launch 1 --wsrep-new-cluster "${lines[@]}"
fi
must node_wait 1
expect "  and then runs without patches" shows unpatched "safety: .*missing: hook statement-timer."
expect_same "  with its rows" 1 "$(sql 1 "SELECT COUNT(*) FROM d.t")"

must node_stop 1
must rm "$LS_WORK/bin/mariadbd"
hash -r
must start "$unknown" --plugin-load-add=handlerless
expect "an unknown build that passes the self-check has all patches" shows patched ""
expect "  after that check" log_adds 1 "Checking that Lockstep's patches take effect"
is_safe
expect_same "  and the check leaves only its result" lockstep-self-check.dat "$(cd "$(node_dir 1)/data" && echo lockstep-self-check*)"
must node_stop 1
must start "$unknown"
expect "its next start needs no check" eval '! log_adds 1 "Checking that Lockstep"'
