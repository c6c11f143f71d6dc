# shellcheck shell=bash
# The server looks up a trigger's table before DROP TRIGGER is ordered. Behind a rename of that table it keeps the trigger on
# its own node, which the comparison of definitions must report.
# shellcheck source=test/cluster/digests.sh
. "$(dirname "$0")/digests.sh"
test_begin
must with_plugin
must gcc -shared -fPIC -o "$LS_WORK/hold_ddl.so" hold_ddl.c
NODE_PRELOAD=$LS_WORK/hold_ddl.so
must cluster_start 3
must sql 1 "CREATE DATABASE d"
hold=$(node_dir 2)/data/hold_ddl
drop_waits() { sql 2 "SET wsrep_sync_wait = 0; SHOW PROCESSLIST" | grep -q "in isolation.*DROP TRIGGER"; }

for rename in "RENAME TABLE d.t TO d.u" "ALTER TABLE d.t RENAME TO d.u"; do
    must sql 1 "CREATE TABLE d.t (id INT PRIMARY KEY); CREATE TRIGGER d.g BEFORE INSERT ON d.t FOR EACH ROW DO 1"
    expect_same "the nodes are equal" none "$(verdict 2)"
    echo ./d/t.frm >"$hold"
    must sql 1 "$rename"
    must wait_until 60 test -e "$hold.reached"
    sql 2 "DROP TRIGGER d.g" &
    drop=$!
    must wait_until 60 drop_waits
    sleep 2 # the other nodes read the renamed table while they still have the trigger
    rm "$hold" "$hold.reached"
    must wait "$drop"
    expect "$rename: the trigger that stays is reported" all_show "triggers of d.u on node2"
    expect "  and verify of its database shows it" eval 'ctl_exits 1 1 verify d --max-pause=30s && ctl_said "trigger d.g"'
    must node_stop 2 && must node_wipe 2 && must node_start 2
    expect "  a rebuild ends the report" all_show none
    must sql 1 "DROP TABLE d.u"
done
