# An export with reservations of sequences replays, and no value is drawn again afterwards.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
[ "${PATCHES:-}" != no ] || test_skip "reservations need cluster.transparent"
test_begin
must cluster_start 1
from=$(($(status 1 wsrep_last_committed) + 1))
must sql 1 "CREATE DATABASE t; USE t; CREATE SEQUENCE up CACHE 10; CREATE SEQUENCE \`do\`\`wn\` INCREMENT BY -1 CACHE 10;
    CREATE TABLE a (id BIGINT PRIMARY KEY, n BIGINT); INSERT INTO a SELECT NEXTVAL(up), NEXTVAL(\`do\`\`wn\`) FROM seq_1_to_25"
state() { sql 1 "USE t; SELECT * FROM a; SELECT * FROM up; SELECT * FROM \`do\`\`wn\`"; }
before=$(state)
must ctl_exits 0 1 log export "$LS_WORK/binlog" --seqno "$from-"
must mariadb-binlog --no-defaults --verify-binlog-checksum --result-file="$LS_WORK/events" "$LS_WORK/binlog"
must sql 1 "DROP DATABASE t"
expect "the export replays" replay_on 1 <"$LS_WORK/events"
expect_same "to the same rows and sequences" "$before" "$(state)"
expect_same "which go on behind the values that were reserved" "31 -31" \
    "$(sql 1 "USE t; SELECT NEXTVAL(up), NEXTVAL(\`do\`\`wn\`)" | xargs)"

if sql 1 "CREATE SEQUENCE t.high AS BIGINT UNSIGNED START WITH 10000000000000000000 CACHE 10" 2>/dev/null; then
    from=$(status 1 wsrep_last_committed)
    must sql 1 "DO NEXTVAL(t.high)"
    must ctl_exits 0 1 log export "$LS_WORK/unsigned" --seqno "$from-"
    must sql 1 "DROP SEQUENCE t.high"
    must replay_on 1 < <(mariadb-binlog --no-defaults "$LS_WORK/unsigned")
    expect_same "so does an unsigned one" 10000000000000000010 "$(sql 1 "SELECT NEXTVAL(t.high)")"
fi
