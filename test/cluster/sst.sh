# For tests that watch or disturb an SST. Sourced after test_begin; needs with_plugin.
#
# fill_table NODE MIB          t.big, of about that size, whose rows compress to about a quarter
# transfer_is NODE EXPRESSION  the Python expression is true of lockstep_transfer_table, which is `t`

fill_table() {
    sql "$1" "CREATE DATABASE IF NOT EXISTS t; CREATE TABLE t.big (id INT PRIMARY KEY, b BLOB) ENGINE=InnoDB;
        INSERT INTO t.big SELECT seq, CONCAT(RANDOM_BYTES(900), REPEAT('x', 2700)) FROM t.seq_1_to_$(($2 * 256));
        FLUSH TABLES t.big FOR EXPORT"
}

json_is() { /usr/bin/python3 -c "import json, sys; t = json.loads(sys.stdin.read().strip() or 'null'); sys.exit(not (t and ($1)))"; }
transfer_is() { status "$1" lockstep_transfer_table | json_is "$2"; }
