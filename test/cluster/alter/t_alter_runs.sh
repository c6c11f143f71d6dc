# shellcheck shell=bash
# lockstepctl alter, ALTER_RUNS times (default 24) by each method in turn, under writers on all nodes and with both
# settings of wsrep_ignore_apply_errors: every run succeeds, no node leaves, and no acknowledged write is lost.
# Every other online and fenced change is of a table with foreign keys. With a large count, raise TEST_TIMEOUT too.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/alter.sh"
runs=${ALTER_RUNS:-24}
test_begin
must cluster_start 3
must model_start 600
must family_start
must sql 1 "ALTER TABLE t.m $(seq -f 'ADD c%g INT' -s , 40)" # long triggers take long to parse

methods=(copy online fenced)
run_once() {
    local method=${methods[$1 % 3]} odd=$(($1 / 3 % 2)) table=t.m change i
    for ((i = 1; i <= 3 && $1 % 12 == 0; i++)); do
        sql "$i" "SET GLOBAL wsrep_ignore_apply_errors = $(($1 / 12 % 2 ? 3 : 7))" || return 1
    done
    case $method$odd in
    copy0) change="MODIFY n BIGINT NOT NULL" ;;
    copy1) change="MODIFY n INT NOT NULL" ;;
    online0) change="ADD INDEX by_n (n)" ;;
    online1) change="DROP INDEX by_n, FORCE" ;;
    fenced0) change="MODIFY s VARCHAR(30), ADD UNIQUE by_s (s, id)" ;;
    fenced1) change="MODIFY s TEXT, DROP INDEX by_s" ;;
    esac
    if [ "$method" != copy ] && (($1 / 6 % 2 == 0)); then
        table=t.customer # dropping an index of a parent is never online
        case $method$odd in
        online1) change=FORCE ;;
        fenced1) change="$change, DROP INDEX by_n" ;;
        esac
    fi
    ctl_exits 0 $(($1 / 2 % 3 + 1)) alter "$table" "$change" --method="$method" && cluster_has_size 1 3 && model_grows 1 2 3 &&
        sed "/free disk space/d; s/^/    run $1, $method: /" "$LS_WORK/ctl.err"
}
for ((run = 0; run < runs; run++)); do
    must run_once "$run"
    ((run % 12 < 11)) || say "    $((run + 1)) runs after $SECONDS s"
done
say "    $runs runs"
expect "no write is lost, and no row is back" model_holds
expect "nor with foreign keys, where clients have had no error but 1213" load_holds family
for table in t.m t.customer; do expect "all nodes have one definition of $table" defined_alike "$table" 1 2 3; done
expect "nothing is left" nothing_left
