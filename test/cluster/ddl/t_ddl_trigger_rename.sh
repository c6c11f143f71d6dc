# shellcheck shell=bash
# The server looks up a trigger's table before DROP TRIGGER is ordered. Behind a rename of that table it would keep the trigger on
# its own node only. So the statement is refused, and its repetition works.
# shellcheck source=test/cluster/lib/digests.sh
. "$(dirname "$0")/lib/digests.sh"
test_begin
must with_plugin
must gcc -shared -fPIC -o "$LS_WORK/hold_ddl.so" shims/hold_ddl.c
NODE_PRELOAD=$LS_WORK/hold_ddl.so
must cluster_start 3
must sql 1 "CREATE DATABASE d"
hold=$(node_dir 2)/data/hold_ddl
drop_waits() { sql 2 "SET wsrep_sync_wait = 0; SHOW PROCESSLIST" | grep -q "in isolation.*DROP TRIGGER"; }
triggers() { for i in 1 2 3; do sql $i "SET wsrep_sync_wait = 15; SELECT COUNT(*) FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA = 'd'"; done | xargs; }

for rename in "RENAME TABLE d.t TO d.u" "ALTER TABLE d.t RENAME TO d.u"; do
    must sql 1 "CREATE TABLE d.t (id INT PRIMARY KEY); CREATE TRIGGER d.g BEFORE INSERT ON d.t FOR EACH ROW DO 1"
    expect_same "the nodes are equal" none "$(verdict 2)"
    echo ./d/t.frm >"$hold"
    must sql 1 "$rename"
    must wait_until 60 test -e "$hold.reached"
    sql 2 "DROP TRIGGER d.g" >"$LS_WORK/answer" 2>&1 &
    drop=$!
    must wait_until 60 drop_waits
    sleep 2 # the other nodes read the renamed table while they still have the trigger
    rm "$hold" "$hold.reached"
    wait "$drop"
    expect "$rename: DROP TRIGGER is refused" grep -q "^ERROR 1180 .*Repeat the statement" "$LS_WORK/answer"
    expect_same "  all nodes keep the trigger" "1 1 1" "$(triggers)"
    expect_same "  and report no difference" none "$(verdict 1)"
    expect "  the repetition succeeds" sql 2 "DROP TRIGGER d.g"
    expect_same "  on all nodes" "0 0 0" "$(triggers)"
    expect "  which verify finds equal" ctl_exits 0 1 verify d --max-pause=30s
    must sql 1 "DROP TABLE d.u"
done
