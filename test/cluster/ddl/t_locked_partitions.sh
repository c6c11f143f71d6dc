# Under LOCK TABLES, the maintenance of partitions reports a missing lock only as a row, while appliers would open the table and could fail.
# So it is refused, and all nodes stay.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 3
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE other (id SERIAL); CREATE TABLE whole (id SERIAL);
    CREATE TABLE parts (id SERIAL) PARTITION BY HASH (id) PARTITIONS 2; INSERT INTO whole VALUES (); INSERT INTO parts VALUES (), ()"
must tables_equal "1 2 3" t.whole t.parts
log_mark 1 2 3
answer() { sql 1 "USE t; $1" 2>&1 | grep -E '^t\.|^ERROR' | sed 's/ at line [0-9]*//'; }

for table in whole parts; do
    for verb in OPTIMIZE REPAIR ANALYZE; do
        statement="ALTER TABLE $table $verb PARTITION ALL"
        for locks in "$table READ" "other WRITE" "$table AS x WRITE"; do
            expect "$statement is refused with $locks" grep -qE '^ERROR 1180 .*UNLOCK TABLES' <<<"$(answer "LOCK TABLES $locks; $statement")"
        done
        for advice in "LOCK TABLES $table WRITE" "UNLOCK TABLES"; do
            [[ ${PATCHES:-} != no || $advice = UNLOCK* ]] || continue
            expect_same "  and after $advice it answers as without replication" \
                "$(answer "SET wsrep_on = OFF; $advice; $statement")" "$(answer "$advice; $statement")"
        done
    done
done
for i in 1 2 3; do must sql $i "INSERT INTO t.other VALUES ()"; done
expect "the nodes are equal" tables_equal "1 2 3" t.other t.whole t.parts
expect "and none has left" cluster_wait_size 3 1 2 3
for i in 1 2 3; do expect "node$i has lost no vote" eval "! log_adds $i 'is inconsistent with group|Inconsistent by consensus'"; done
