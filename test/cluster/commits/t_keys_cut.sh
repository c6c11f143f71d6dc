# A write is applied alone if the server may have cut the key of one of its unique texts, and ordinary texts stay parallel.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 2
echo "{ global: ls_weighted_text_may_be_cut; local: *; };" >"$LS_WORK/exported"
must gcc -shared -fPIC -O1 -D_GNU_SOURCE -I "$LS_ROOT" -o "$LS_WORK/weights.so" -Wl,--gc-sections,--version-script="$LS_WORK/exported" -ffunction-sections \
    "$LS_ROOT"/certification/traits/{weighted_text,collation,index_definition}.c "$LS_ROOT"/wsrep/base/text.c
expect "no character has more weights than its bound" "$LS_ROOT/test/cluster/commits/weight_bounds.py" "$(node_dir 1)/sock" "$LS_WORK/weights.so"

must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE other (id SERIAL);
    CREATE TABLE item (id INT PRIMARY KEY, name VARCHAR(40) COLLATE utf8mb4_uca1400_ai_ci UNIQUE, note TEXT COLLATE utf8mb4_unicode_ci);
    CREATE TABLE wide (id INT PRIMARY KEY, name VARCHAR(40) COLLATE utf16_unicode_ci UNIQUE);
    CREATE TABLE general (id INT PRIMARY KEY, name VARCHAR(40) COLLATE utf8mb4_general_ci UNIQUE)"
must sql 1 "SET NAMES utf8mb4; INSERT INTO t.item VALUES (10, 'Cafe ½ kg', ''); INSERT INTO t.other VALUES ()"
must tables_equal "1 2" t.item

# A write-set always waits for what all nodes have applied, so node2 is held.
must session_open holder 2
must session holder "LOCK TABLES t.other WRITE"
must sql 1 "INSERT INTO t.other VALUES ()"
# distance STATEMENT: the number of earlier write-sets that it does not wait for, plus one.
distance() { sql 1 "SET NAMES utf8mb4; USE t; FLUSH LOCAL /*M!110500 GLOBAL */ STATUS; $1" && status 1 wsrep_cert_deps_distance; }
is_parallel() { [[ $(distance "$1") =~ ^([2-9]|[1-9][0-9]) ]]; }
is_alone() { sql 1 "INSERT INTO t.other VALUES ()" && [[ $(distance "$1") =~ ^1(\.0*)?$ ]]; }

expect "an ASCII text is applied in parallel" is_parallel "INSERT INTO item VALUES (1, 'coffee', '')"
expect "  so are letters of other languages" is_parallel "INSERT INTO item VALUES (2, 'Café Straße Москва', ''), (3, '東京 서울', '')"
expect "  also in UTF-16" is_parallel "INSERT INTO wide VALUES (1, 'Café 東京')"
expect "  and a fraction that is in no key" is_parallel "INSERT INTO item VALUES (4, 'tea', '½')"
expect "  or has one weight" is_parallel "INSERT INTO general VALUES (1, '½')"
expect "  and an update that leaves one as it is" is_parallel "UPDATE item SET note = 'ground' WHERE id = 10"
expect "  and an update with a partial image" is_parallel "SET binlog_row_image = MINIMAL; UPDATE item SET note = 'fine' WHERE id = 1"
expect "a fraction in a unique text is applied alone" is_alone "INSERT INTO item VALUES (5, 'Tea ¼ kg', '')"
expect "  also in UTF-16" is_alone "INSERT INTO wide VALUES (2, '½')"
expect "  so is an update that replaces one" is_alone "UPDATE item SET name = 'beans' WHERE id = 10"
expect "  and a delete that does not show its text" is_alone "SET binlog_row_image = MINIMAL; DELETE FROM item WHERE id = 2"
must session holder "UNLOCK TABLES"
expect "the nodes are equal" tables_equal "1 2" t.item t.wide t.general
