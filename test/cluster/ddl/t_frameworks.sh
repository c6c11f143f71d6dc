# The migrations of Django, Active Record and Laravel on tables with rows, while all nodes write: each one succeeds, or is
# refused with advice that works, and the nodes stay equal.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
python=$("$LS_ROOT/scripts/install-frameworks") || exit 77 # skipped; the script has said why
THREADS=4
test_begin
must cluster_start 3
must sql 1 "CREATE DATABASE t CHARSET utf8mb4"

migrate() {
    local -A programs=([django]="$python -B django_steps.py" [rails]="ruby rails_steps.rb" [laravel]="php laravel_steps.php")
    # shellcheck disable=SC2086 # a program and its script
    (cd "$LS_ROOT/test/cluster/frameworks" && ${programs[$framework]} "$(node_dir 1)/sock" "$1" >"$LS_WORK/statement" 2>"$LS_WORK/answer")
}
succeeds() { migrate "$1" || ! tail -n 20 "$LS_WORK/answer"; }
names_alter() { { ! migrate "$1" && grep -q "no node has changed.*lockstepctl alter" "$LS_WORK/answer"; } || ! tail -n 20 "$LS_WORK/answer"; }
# by_alter TABLE: the clauses of the statement that was refused.
by_alter() { ctl_exits 0 1 alter "t.${framework}_$1" "$(sed -E 's/^ALTER TABLE [^ ]+ //I' "$LS_WORK/statement")"; }
# It is refused if a write comes between the sort of the table and the statement.
adds_key() { migrate key || { grep "lockstepctl alter" "$LS_WORK/answer" && by_alter link; }; }

# The nodes compete for a few values of the long unique key. Errors, such as of conflicts, do not stop a writer.
writes() {
    local n=0
    until [ -e "$LS_WORK/$framework.stop" ]; do
        n=$((n + 1))
        echo "INSERT INTO ${framework}_item (n, url) VALUES ($1, 'https://example.org/$((n % 7))');
            DELETE FROM ${framework}_item WHERE url = 'https://example.org/$(((n + 3) % 7))';
            INSERT INTO ${framework}_item (n) VALUES (-$1); INSERT INTO ${framework}_link (n) VALUES ($n);"
        sleep 0.05
    done
}
rows_of_writers() { run 1 "SET wsrep_sync_wait = 1; SELECT COUNT(DISTINCT n) FROM ${framework}_item WHERE n < 0"; }
all_write() { [ "$(rows_of_writers)" = 3 ]; }
everywhere() { for i in 1 2 3; do run $i "SET wsrep_sync_wait = 1; $1"; done | sort -u; }

for framework in django rails laravel; do
    say "  $framework"
    must succeeds create
    must run 1 "INSERT INTO ${framework}_item (n) SELECT seq FROM seq_1_to_300; INSERT INTO ${framework}_link SELECT seq % 50 FROM seq_1_to_300"
    must tables_equal "1 2 3" "t.${framework}_link"
    writers=()
    for node in 1 2 3; do
        writes $node | client $node --force t 2>/dev/null &
        writers+=($!)
    done
    must wait_until 30 all_write

    expect "a time with microseconds is added" succeeds time
    expect "a default from UUID() is refused" names_alter uuid
    expect "  lockstepctl alter adds it" by_alter item
    expect "a table without a key gets numbers" adds_key
    touch "$LS_WORK/$framework.stop"
    wait "${writers[@]}"
    # An UPDATE of all rows would lose its conflicts with the other nodes' writers.
    expect "a column is added, filled, and then given its default" succeeds uuid_in_steps

    expect_same "each row has its own values" 0 \
        "$(everywhere "SELECT 2 * COUNT(*) - COUNT(DISTINCT token) - COUNT(DISTINCT code) FROM ${framework}_item")"
    expect_same "  and its number" 0 "$(everywhere "SELECT COUNT(*) - COUNT(DISTINCT id) FROM ${framework}_link")"
done
expect "verify finds no difference" ctl_exits 0 1 verify
expect "no node has voted" eval '! any_log_says "vote on"'
expect_same "and all are members" 3 "$(status 1 wsrep_cluster_size)"
