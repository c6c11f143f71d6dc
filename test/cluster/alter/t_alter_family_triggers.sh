# shellcheck shell=bash
# Online and fenced changes abort writers that are about to parse a table's triggers. No later write finds those
# triggers broken (error 1064). ALTER_RUNS (default 40) changes.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/alter.sh"
test_begin
must cluster_start 3
must family_start
size=$(ask 2 "SELECT @@table_open_cache")

slow_to_parse="IF FALSE THEN SET @a = 0 $(seq -f ', @a = %g' -s '' 1000); END IF"
for table in customer rental payment staff; do
    must client 1 --delimiter=// -e "CREATE TRIGGER t.on_$table AFTER DELETE ON t.$table FOR EACH ROW $slow_to_parse"
done
changes=("MODIFY n BIGINT NOT NULL DEFAULT 0" FORCE "MODIFY n INT NOT NULL DEFAULT 0" FORCE)
for ((run = 0; run < ${ALTER_RUNS:-40}; run++)); do
    must ctl_exits 0 $((run % 3 + 1)) alter t.customer "${changes[run % 4]}"
done
expect "no client has had an error but 1213, and no write is lost" load_holds family
has_cache() { [ "$(ask "$1" "SELECT @@table_open_cache")" = "$size" ]; }
for i in 1 2 3; do expect "node$i has its table cache" wait_until 60 has_cache "$i"; done
