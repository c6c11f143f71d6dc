# The writer also moves if its clients never wait for long: they time out and try again, or a global setting keeps them from writing.
# shellcheck shell=bash source=test/cluster/lib/keeps_writer.sh
. "$(dirname "$0")/lib/keeps_writer.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
test_begin
proxied_cluster
moved() { health_is 2 /writer 200 || health_is 3 /writer 200; }
attempt() { sql 1 "SET $1; INSERT INTO t.l VALUES (UUID())" 2>/dev/null; }
moves_after_attempt() { ! attempt "$1" && sleep 0.5 && moved; }

# retries LOCK SETTING
retries() {
    say "  $1, and clients with $2"
    session_open lock 1
    must session lock "$1"
    local id
    id=$(session lock "SELECT CONNECTION_ID()")
    attempt "$2"
    sleep 4
    expect "one failed attempt moves nothing" uses 1
    expect "further ones do" wait_until 20 moves_after_attempt "$2"
    expect "for that reason" shows 2 lockstep_writer_reason "the clients of node1 could not commit"
    expect_same "the lock is named although no client waits" "$id" "$(status 1 lockstep_commit_blocker)"
    expect "the new writer commits" through 3306 -e "INSERT INTO t.k VALUES (UUID())"
    session_close lock
    expect "the node is well when the lock has ended" wait_until 5 health_is 1 / 200
    must make_writer 1
}
retries "FLUSH TABLES WITH READ LOCK" "lock_wait_timeout = 1"
retries "LOCK TABLES t.l READ" "max_statement_time = 0.6"

say "  a global tx_read_only"
must sql 1 "SET GLOBAL tx_read_only = ON"
expect "moves the writer" wait_until 10 moved
expect "the node takes no writes" wait_until 5 health_is 1 / 503
expect "but reads" wait_until 5 health_is 1 /replica 200
must sql 1 "SET GLOBAL tx_read_only = OFF"
must make_writer 1

say "  a global wsrep_on=OFF"
must sql 1 "SET GLOBAL wsrep_on = OFF"
expect "moves the writer" wait_until 10 moved
expect "the node fails its checks" wait_until 5 health_is 1 / 503
expect "status is not healthy" ctl_exits 1 2 status
expect "and says what to do" ctl_said "SET GLOBAL wsrep_on=ON there, and then lockstepctl verify"
must sql 1 "SET GLOBAL wsrep_on=ON"
expect "after which the node is well" wait_until 10 health_is 1 / 200
expect "and equal" ctl_exits 0 1 verify
