# One client and statements of every kind: after each of its transactions the other server holds the same. With a binlog, too, where
# sequences and temporary tables beside savepoints take the server down under galera-4.
. "$(dirname "$0")/lib.sh"
alone=$(dirname "$0")/../history/alone
test_begin
expect "the servers never differ" "$alone" --provider "$PROVIDER" --seconds 15 --seed 1
expect "nor with a binlog" "$alone" --provider "$PROVIDER" --seconds 20 --seed 8 --cnf $'log-bin\nlog-bin-trust-function-creators=1'
