# shellcheck shell=bash
# lockstepctl alter on a table with parents, children and grandchildren, which all nodes write in every order
# (alter_family.py): clients get no error but 1213, and writers to
# another table none. ALTER_RUNS (default 12) changes, online and fenced.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/alter.sh"
test_begin
must cluster_start 3
must family_start

changes=("ADD INDEX by_n (n)" FORCE "MODIFY n BIGINT NOT NULL DEFAULT 0, DROP INDEX by_n"
    "ADD INDEX by_s (s)" FORCE "MODIFY n INT NOT NULL DEFAULT 0, DROP INDEX by_s")
methods=(online online fenced)
at_once() {
    ctl_exits 0 $(($1 / 2 % 3 + 1)) alter t.customer "${changes[$1 % 6]}" --method="${methods[$1 % 3]}" &&
        sed -n 's/^Changed/    &/p' "$LS_WORK/ctl.out"
}
for ((run = 0; run < ${ALTER_RUNS:-12}; run++)); do
    expect "'${changes[run % 6]}' succeeds" at_once "$run"
    must family_grows
done

session_open idle 2
for statement in "SELECT COUNT(*) FROM t.customer" "INSERT INTO t.rental VALUES (0, 19, 19)" \
    "SELECT id FROM t.payment WHERE id = 19 LOCK IN SHARE MODE"; do
    must session idle "BEGIN; $statement" >/dev/null
    expect "a transaction that is idle after '$statement' does not hold a change up" at_once 1
    expect "and gets error 1213" grep -q 1213 <<<"$(session idle COMMIT)"
done
expect "no client has had another error, and no write is lost" load_holds family
expect "all nodes have one definition" defined_alike t.customer 1 2 3
