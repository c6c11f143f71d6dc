# shellcheck shell=bash
# lockstepctl alter, ALTER_RUNS times (default 12) by each method in turn, under writers on all nodes and with both
# settings of wsrep_ignore_apply_errors: every run succeeds, no node leaves, and no acknowledged write is lost.
# With a large count, raise TEST_TIMEOUT too.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/ctl.sh"
. "$(dirname "$0")/alter.sh"
runs=${ALTER_RUNS:-12}
test_begin
must cluster_start 3
must model_start 600
must sql 1 "ALTER TABLE t.m $(seq -f 'ADD c%g INT' -s , 40)" # long triggers take long to parse

methods=(copy online fenced)
run_once() {
    local method=${methods[$1 % 3]} odd=$(($1 / 3 % 2)) change i
    for i in 1 2 3; do
        sql "$i" "SET GLOBAL wsrep_ignore_apply_errors = $(($1 / 6 % 2 ? 3 : 7))" || return 1
    done
    case $method$odd in
    copy0) change="MODIFY n BIGINT NOT NULL" ;;
    copy1) change="MODIFY n INT NOT NULL" ;;
    online0) change="ADD INDEX by_n (n)" ;;
    online1) change="DROP INDEX by_n, FORCE" ;;
    fenced0) change="MODIFY s VARCHAR(30), ADD UNIQUE by_s (s, id)" ;;
    fenced1) change="MODIFY s TEXT, DROP INDEX by_s" ;;
    esac
    ctl_exits 0 $(($1 / 2 % 3 + 1)) alter t.m "$change" --method="$method" && cluster_has_size 1 3 && model_grows 1 2 3 &&
        sed 's/^/    /' "$LS_WORK/ctl.err"
}
for ((run = 0; run < runs; run++)); do
    must run_once "$run"
    ((run % 30 < 29)) || say "    $((run + 1)) runs after $SECONDS s"
done
say "    $runs runs"
expect "no write is lost, and no row is back" model_holds
expect "all nodes have one definition" defined_alike t.m 1 2 3
expect "nothing is left" nothing_left
