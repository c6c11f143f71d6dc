# shellcheck shell=bash
# CREATE TRIGGER and DROP TRIGGER, one right after the other, abort writers that are parsing the table's other triggers.
# The statements succeed on every node all the same, and leave the table cache as it was.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/alter.sh"
test_begin
must cluster_start 3
must model_start 600
for i in 1 2 3; do must sql "$i" "SET GLOBAL wsrep_ignore_apply_errors = 3"; done
size=$(ask 2 "SELECT @@table_open_cache")

slow_to_parse="IF FALSE THEN SET @a = 0 $(seq -f '+ %g' -s ' ' 200)$(seq -f ', @a = %g' -s '' 3000); END IF"
must client 1 --delimiter=// -e "CREATE TRIGGER t.long AFTER UPDATE ON t.m FOR EACH ROW $slow_to_parse"
statements() {
    for _ in $(seq 60); do
        echo "CREATE TRIGGER t.short AFTER INSERT ON t.m FOR EACH ROW SET @b = 1; DO SLEEP(RAND() / 100);"
        echo "DROP TRIGGER t.short; DO SLEEP(RAND() / 100);"
    done | client 1
}
expect "120 statements succeed" statements
for i in 1 2 3; do
    expect "node$i has had no broken trigger" eval "! log_says $i 'has an error in its body'"
    expect_same "and has the one that is left" long "$(ask "$i" "SELECT TRIGGER_NAME FROM information_schema.TRIGGERS
        WHERE TRIGGER_SCHEMA = 't'")"
    expect_same "and its table cache" "$size" "$(ask "$i" "SELECT @@table_open_cache")"
done
expect "no node has left" cluster_has_size 1 3
expect "no client has had an error but 1213, and no write is lost" model_holds
