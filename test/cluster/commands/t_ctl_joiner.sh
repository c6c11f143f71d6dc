# shellcheck shell=bash
# A joiner that receives an SST takes no SQL, yet lockstepctl and the health daemon show its progress. Its name has a quote,
# a Latin-1 byte and a terminal's escape sequence, and the status plugin is not loaded.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
test_begin
. "$(dirname "$0")/lib/sst.sh"
must spaces_make 2
must cluster_prepare 2
must node_start 1 --wsrep-new-cluster
must fill_table 1 16
must space_narrow 2 4mbit
node_launch 2 --wsrep-node-name=$'o\'h\xe4\xc2\x9b2J'
must health_start 2

copying() { ctl_exits 1 2 status --json && ctl_json 'any(n.get("transfer", {}).get("done", 0) > 0 and not n["sql"] for n in j["nodes"])'; }
expect "status on the joiner has its progress" wait_until 60 eval "copying >/dev/null"
expect "and the donor" ctl_json 'j["quorum"] and [(n["name"], n["state"]) for n in j["nodes"] if n["sql"]] == [("node1", "Donor/Desynced")] and len(j["nodes"]) == 2'
expect "so has the screen" ctl_exits 1 2 status
expect "in words" ctl_said "^warning +o'h.*accepts no SQL connections yet: SST from node1: "
expect "and its state" ctl_said "^o'h.* learner +Joining +- "
expect "as valid UTF-8" iconv -f UTF-8 -t UTF-8 -o /dev/null "$LS_WORK/ctl.out"
expect "without the escape character" eval "! grep -q $'\xc2\x9b' '$LS_WORK/ctl.out'"
expect "wait times out" ctl_exits 1 2 wait --timeout=1
expect "with the progress" ctl_said "^Waiting: .*SST from node1"
health_get 2 /health >"$LS_WORK/ctl.out"
expect "the daemon has it too" ctl_json 'j["answers"] and not j["up"] and j["state"].startswith("Joining") and j["transfer"]["kind"] == "SST"'
must rm "$(node_dir 2)/sock.lockstep"
expect "a status socket that was removed comes back" wait_until 30 test -S "$(node_dir 2)/sock.lockstep"

must space_widen 2
expect "wait ends with the SST" ctl_exits 0 2 wait --timeout=120
expect "the node is then up" wait_until 30 health_is 2 / 200
expect "status works without the plugin" wait_until 30 eval "ctl_exits 0 2 status >/dev/null"
expect "and shows the name as text" ctl_said "^o'h.+ (voter|writer) +Synced"
expect "without the escape character" eval "! grep -q $'\xc2\x9b' '$LS_WORK/ctl.out'"
must session_open lock 1
must session_open ddl 2
session lock "LOCK TABLES t.big READ"
session_send ddl "ALTER TABLE t.big COMMENT 'slow'"
long_ddl() { ctl_exits 1 1 status && ctl_said "node1: waits for a lock in ALTER TABLE t.big: .*lock of connection .*KILL"; }
expect "status shows DDL that holds the cluster" wait_until 60 eval "long_ddl >/dev/null"
session lock "UNLOCK TABLES"
expect_silent "which then ends" session_answer ddl
expect "conflicts needs the plugin" ctl_exits 3 1 conflicts
expect "and says how to load it" ctl_said "node1: has no status plugin.*INSTALL SONAME"
