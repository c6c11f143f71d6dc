# shellcheck shell=bash
# What the tests of `lockstepctl verify` share: rows that never rest, and changes to one node alone.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"

# alone NODE STATEMENTS: not replicated.
alone() { client "$1" --default-character-set=utf8mb4 -e "SET SESSION wsrep_on=OFF, sql_mode=''; $2"; }

# repeat_start NAME NODE STATEMENTS: runs them over and over, whatever they answer, until load_stop NAME.
repeat_start() {
    # shellcheck disable=SC2016 # for the shell below
    setsid bash -c 'yes "$0" | exec mariadb --no-defaults -u root --socket="$1" --force --skip-reconnect' \
        "$3" "$(node_dir "$2")/sock" >/dev/null 2>&1 9>&- &
    LS_PID[load_$1]=$!
    disown $!
}

seqno_passes() { [ "$(status "$1" wsrep_last_committed)" -gt "$2" ]; }
writes_go_on() { wait_until 60 seqno_passes "$1" $(($(status "$1" wsrep_last_committed) + 20)); }

busy_tables() {
    sql 1 "CREATE DATABASE busy; USE busy;
        CREATE TABLE hot (id INT PRIMARY KEY, n INT NOT NULL, flag BOOL NOT NULL);
        INSERT INTO hot SELECT seq, 0, 0 FROM seq_1_to_300;
        CREATE TABLE queue (id INT AUTO_INCREMENT PRIMARY KEY, node INT, KEY (node));
        CREATE TABLE keyless (node INT, n INT);
        INSERT INTO keyless SELECT seq, 0 FROM seq_1_to_9"
}

# busy_start NODE...: a counter that all nodes raise, and a flag and a queue that keep returning to an earlier state.
busy_start() {
    local i
    for i in "$@"; do
        repeat_start "busy$i" "$i" "UPDATE busy.hot SET n = n + 1 WHERE id = 1;
            UPDATE busy.hot SET flag = NOT flag WHERE id = 200 + $i;
            INSERT INTO busy.queue (node) VALUES ($i); DELETE FROM busy.queue WHERE node = $i;
            UPDATE busy.keyless SET n = n + 1 WHERE node = $i;"
    done
    writes_go_on "$1"
}

# found: the differences of the last --json run, sorted, as "name key-or-range columns".
found() {
    python3 - "$LS_WORK/ctl.out" <<'PY'
import json, sys
lines = []
for d in json.load(open(sys.argv[1]))["differences"]:
    where = d["kind"] if d["differs"] == "definition" else d["key"] or f"{d['after']}..{d['through']}"
    lines.append(" ".join([d.get("name", d["database"]), where, *(d.get("columns") or [])]))
print("\n".join(sorted(lines)))
PY
}
