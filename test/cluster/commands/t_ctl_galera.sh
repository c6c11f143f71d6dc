# shellcheck shell=bash
# lockstepctl on a Galera cluster: what works, and a clear line for what does not.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
PROVIDER=/usr/lib/galera/libgalera_smm.so
test_begin
must cluster_start 2

expect "wait works" ctl_exits 0 2 wait --members=2 --timeout=60
expect "so does status" wait_until 60 eval "ctl_exits 0 2 status --json >/dev/null"
expect "with both nodes" ctl_json 'j["provider"] == "Galera" and
    [(n["name"], n["state"], n["member"]) for n in j["nodes"]] == [("node1", "Synced", True), ("node2", "Synced", True)]'
expect "a node named twice counts once" ctl_exits 1 1 status --node "127.0.0.1:$(node_port 1)" --node "$(node_dir 1)/sock"
expect "and the message says why" ctl_said "leads to the same server as"
expect "conflicts fails" ctl_exits 3 1 conflicts
expect "and says why" ctl_said "node2: does not run Lockstep"
expect "upgrade-format too" ctl_exits 3 1 upgrade-format --yes
must sql 1 "CREATE DATABASE old; CREATE TABLE old.m (id INT PRIMARY KEY) ENGINE=MyISAM ROW_FORMAT=FIXED"
expect "a MyISAM table blocks a migration" eval "ctl_exits 1 1 migrate check && ctl_said '^blocker .*outside InnoDB'"
convert=$(grep -o 'ALTER TABLE .* KEY_BLOCK_SIZE=0' "$LS_WORK/ctl.out")
expect "unless it is to be kept" eval "ctl_exits 0 1 migrate check --other-engines=keep && ctl_said 'set cluster.other_engines=keep'"
must sql 1 "$convert"
expect "or is converted as advised" ctl_exits 0 1 migrate check
expect "--watch repeats until it is interrupted" exits_with 130 timeout --preserve-status -s INT 5 \
    "$(ctl_program)" --no-defaults -u app -S "$(node_dir 1)/sock" status --watch --interval=100ms --json
expect "with a line each time" test "$(grep -c '^{"healthy": true.*}$' "$LS_WORK/ctl.out")" -ge 2
expect "and ends when its reader does" exits_with 0 timeout 60 sh -c \
    "'$(ctl_program)' --no-defaults -u app -S '$(node_dir 1)/sock' status --watch --interval=100ms | head -n 1"
seqno=$(status 2 wsrep_last_committed)
must node_stop 2
expect "position reads Galera's files" ctl_exits 0 2 position --json "$(node_dir 2)/data"
expect "which have no log" ctl_json "j['log'] is None and j['seqno'] >= $seqno"
expect "recover marks such a node" ctl_exits 0 2 recover --yes --datadir="$(node_dir 2)/data" --start-command=
expect "as Galera reads it" grep -qx "safe_to_bootstrap: 1" "$(node_dir 2)/data/grastate.dat"
