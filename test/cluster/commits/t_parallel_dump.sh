# shellcheck shell=bash
# mydumper and myloader, and mariadb-dump --parallel, copy a database from one node while the other nodes take writes.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 3
must sql 1 "CREATE DATABASE bank; USE bank; CREATE TABLE debit (id INT PRIMARY KEY, n INT); CREATE TABLE credit LIKE debit;
    INSERT INTO debit SELECT seq, 0 FROM seq_1_to_20000; INSERT INTO credit SELECT * FROM debit"

# transfers NODE: moves amounts between the two tables until it is ended.
transfers() {
    # shellcheck disable=SC2016 # for the shell below
    setsid bash -c 'while :; do echo "UPDATE bank.debit d, bank.credit c SET d.n = d.n + 1, c.n = c.n - 1
            WHERE d.id = $((1 + RANDOM % 20000)) AND c.id = $((1 + RANDOM % 20000));"; done |
        exec mariadb --no-defaults -u root --socket="$0" --force --batch >/dev/null 2>&1' "$(node_dir "$1")/sock" 9>&- &
    LS_PID[transfers_$1]=$!
    disown $!
}
moved() { sql 1 "SELECT SUM(n) FROM $1.debit"; }
has_moved() { [ "$(moved bank)" -gt "$1" ]; }
# copy DATABASE [OPTION...]
copy() {
    timeout 25 mydumper --socket "$(node_dir 2)/sock" --user root --database bank --threads 4 --rows 2000 --outputdir "$LS_WORK/$1" "${@:2}" &&
        timeout 60 myloader --socket "$(node_dir 3)/sock" --user root --database "$1" --directory "$LS_WORK/$1" --enable-binlog
}

transfers 1
transfers 3
if [[ $(mariadb-dump --help) = *--parallel* ]]; then
    for option in --lock-tables --lock-all-tables; do
        must install -d -m 777 "$LS_WORK/tab$option"
        expect "mariadb-dump --parallel $option succeeds" timeout 25 mariadb-dump --no-defaults --user root \
            --socket "$(node_dir 2)/sock" --parallel=3 --tab "$LS_WORK/tab$option" "$option" bank
        expect_same "its files have all rows" 40000 "$(awk 'END { print NR }' "$LS_WORK/tab$option"/*.txt)"
    done
    # With --lock-tables, the tool unlocks before its workers have ended.
    expect_same "the latter's are of one moment" 0 "$(awk '{ sum += $2 } END { print sum }' "$LS_WORK/tab--lock-all-tables"/*.txt)"
    command -v mydumper >/dev/null || exit 0 # Debian 13 lacks it
fi
must "$LS_ROOT/scripts/install-deps" packages mydumper
for option in "" --less-locking --trx-consistency-only; do
    name=copy${option//-/_}
    before=$(moved bank)
    must wait_until 30 has_moved $((before + 20))
    expect "mydumper $option and myloader succeed" copy "$name" ${option:+"$option"}
    expect_same "the copy is of one moment" "20000 20000 0" \
        "$(sql 1 "SELECT CONCAT_WS(' ', COUNT(d.id), COUNT(c.id), SUM(d.n + c.n)) FROM $name.debit d JOIN $name.credit c USING (id)")"
    expect "it has what was committed before" [ "$(moved "$name")" -gt "$before" ]
    expect "all nodes have it" tables_equal "1 2 3" "$name.debit" "$name.credit"
done
