# An update of an index with a partial row image corrupts no index on the other nodes: it is applied or refused.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t;
    CREATE TABLE t.hashed (id INT PRIMARY KEY, v INT, k INT DEFAULT 0, KEY (k), w TEXT UNIQUE);
    CREATE TABLE t.computed (id INT PRIMARY KEY, v INT, k INT DEFAULT 0, KEY (k), w TEXT, g VARCHAR(9) AS (LEFT(w, 9)), KEY (g))"
is_10_11=$(sql 1 "SELECT VERSION() LIKE '10.11.%'")
for table in t.hashed t.computed; do
    must sql 1 "INSERT INTO $table (id, v, w) VALUES (1, 0, 'a'), (100, 0, 'b')"
    for image in MINIMAL NOBLOB; do
        expect "$image updates other columns of $table" sql 1 "SET binlog_row_image=$image; UPDATE $table SET v = v + 1"
        for column in id k; do
            move="UPDATE $table SET $column = $column + 1 WHERE id < 100"
            if [ "$is_10_11" = 1 ]; then
                expect "  and $column" sql 1 "SET binlog_row_image=$image; $move"
            else
                advice=$(sql 1 "SET binlog_row_image=$image; $move" 2>&1 | sed -n 's/^ERROR 1180 .* Repeat the transaction after //p')
                expect "  $column is refused, and the advice works" sql 1 "SET binlog_row_image=$image; ${advice:-none}; $move"
            fi
        done
    done
    expect "the nodes are equal" tables_equal "1 2" "$table"
    expect_same "  the row has moved twice" 3 "$(sql 2 "SELECT MIN(id) FROM $table")"
    expect_same "  and the index is whole" OK "$(sql 2 "CHECK TABLE $table EXTENDED" | cut -f4)"
done
