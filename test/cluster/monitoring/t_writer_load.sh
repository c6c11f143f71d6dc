# A busy job on another node takes leadership there, but neither the writer nor its sessions. Nor does mariadb-backup on the writer.
# shellcheck shell=bash source=test/cluster/lib/keeps_writer.sh
. "$(dirname "$0")/lib/keeps_writer.sh"
test_begin
need mariadb-backup
proxied_cluster
moves=$(writer_moves 2)
must proxied_session app 3306
writes_on() { [ "$(session app "INSERT INTO t.k VALUES (UUID()); SELECT @@wsrep_node_name")" = node1 ]; }

jobs=()
for _ in 1 2 3 4; do
    client 2 --delimiter=// -e "WHILE @@GLOBAL.max_error_count = 64 DO INSERT INTO t.l VALUES (UUID()); END WHILE" &
    jobs+=($!)
done
expect "the job's node leads" wait_until 60 shows 1 lockstep_leader node2
expect "the session writes on" writes_on
must sql 2 "SET GLOBAL max_error_count = 65"
wait "${jobs[@]}"

mariadb-backup --no-defaults --backup --user=root --socket="$(node_dir 1)/sock" --datadir="$(node_dir 1)/data" \
    --target-dir="$LS_WORK/backup" >"$LS_WORK/backup.log" 2>&1 &
backup=$!
while kill -0 $backup 2>/dev/null; do must writes_on; done
expect "mariadb-backup works meanwhile" wait $backup
expect_same "the writer has not moved" "$moves" "$(writer_moves 2)"
