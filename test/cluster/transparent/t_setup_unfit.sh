# shellcheck shell=bash
# init and join set up a machine whose build of MariaDB the patches do not fit, and its node takes writes.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/hosts.sh"
. "$(dirname "$0")/lib/setup.sh"
test_begin
must hosts_make 2
for i in 1 2; do
    must "$LS_ROOT/test/cluster/programs/other_server.py" "$(command -v mariadbd)" "$LS_WORK/db$i/var/log/mariadbd" hide error_handler_hook
    must on $i mount --bind /var/log/mariadbd /usr/sbin/mariadbd
    must server_up $i
done

expect "init succeeds" runs 0 1 init production
expect "  and names the cause of its restart" ctl_said "patches do not fit this build.*error_handler_hook"
expect "so does join" runs 0 2 join --yes "$(invitation 1)"
for i in 1 2; do
    expect_same "node$i runs without patches" "unpatched 1 1" \
        "$(status_of $i lockstep_server_mode) $(query $i "SELECT @@log_bin, @@innodb_flush_log_at_trx_commit" | xargs)"
    expect "  and takes writes" query $i "CREATE DATABASE d$i; CREATE TABLE d$i.t (id SERIAL); INSERT INTO d$i.t VALUES ()"
done
