# Random statements on tables of every kind, on all servers at once, while one of them is killed: all hold the same in the end.
. "$(dirname "$0")/lib.sh"
test_begin
expect "the same tables, rows and references everywhere" "$(dirname "$0")/../history/schemas" --provider "$PROVIDER" \
    --areas foreign,unique,keyless,computed,versioned,mixed --seconds 15 --faults 1
