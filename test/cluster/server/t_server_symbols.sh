# The installed server has all internals that the provider uses. A copy of it in which two symbols have other names
# starts too, with one warning and a status variable that name them and what is lost. An old release is warned of.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/ctl.sh
. "$(dirname "$0")/ctl.sh"
node_options "cluster.transparent=yes"
profile_without compression "its plugin loads only into its own release"
test_begin
must with_plugin
must cluster_prepare 1
must node_start 1 --wsrep-new-cluster --version=5.7.99
expect_same "the stock server lacks nothing, whatever it tells clients that it is" " ON" \
    "$(status 1 lockstep_server_missing) $(status 1 lockstep_server_tested)"
expect_same "and there is no warning" 0 "$(grep -cE 'lacks internals|never tested' "$(node_log 1)")"
must node_stop 1

mkdir "$LS_WORK/bin"
LC_ALL=C sed 's/wsrep_emulate_bin_log/wsrep_emulate_bin_lo_/; s/error_handler_hook/error_handler_hoo_/' \
    "$(command -v mariadbd)" >"$LS_WORK/bin/mariadbd"
chmod -R 755 "$LS_WORK/bin"
PATH=$LS_WORK/bin:$PATH
must node_start 1 --wsrep-new-cluster
lost="rollback: without log_bin.*missing: wsrep_emulate_bin_log.; replace: .*missing: error_handler_hook.; purge: .*missing: error_handler_hook.$"
expect "the status names both, each with its guarantee" grep -qE "^$lost" <<<"$(status 1 lockstep_server_missing)"
expect_same "so does one warning" 1 "$(grep -cE "lacks internals.*$lost" "$(node_log 1)")"
expect "the node works" sql 1 "CREATE DATABASE d; CREATE TABLE d.t (i INT PRIMARY KEY); INSERT INTO d.t VALUES (1)"
must node_stop 1

LC_ALL=C sed -i 's/_ZTV13MYSQL_BIN_LOG/_ZTV13MYSQL_BIN_LO_/' "$LS_WORK/bin/mariadbd"
must node_start 1 --wsrep-new-cluster --log-bin=bin
expect "a server without what log_bin needs says so" grep -q "binlog: log_bin forces" <<<"$(status 1 lockstep_server_missing)"
flushes() { [ "$(sql 1 "SELECT @@innodb_flush_log_at_trx_commit")" = 1 ]; }
expect "and syncs InnoDB at each commit" flushes
must sql 1 "SET GLOBAL innodb_flush_log_at_trx_commit = 2"
expect "also after that is set back" wait_until 10 flushes
must node_stop 1

must "$LS_ROOT/test/cluster/other_server.py" /usr/sbin/mariadbd "$LS_WORK/bin/mariadbd" hide _ZN7handler14read_first_rowEPhj binlog_filter \
    opt_binlog_index_name
must node_start 1 --wsrep-new-cluster
expect "a server that lacks only speed is healthy" eventually ctl_exits 0 1 status --json
expect "  with a note" ctl_json "[p['level'] for p in j['problems'] if 'single-sync' in p['text']] == ['note']"
ctl 1 doctor --json >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err"
expect "  in doctor too" ctl_json "[f['severity'] for f in j['findings'] if f['check'] == 'server-features'] == ['note']"
must node_stop 1

must "$LS_ROOT/test/cluster/other_server.py" /usr/sbin/mariadbd "$LS_WORK/bin/mariadbd" hide _current_thd
must node_start 1 --wsrep-new-cluster
must sql 1 "CREATE SEQUENCE d.s NOCACHE"
expect "without _current_thd, a sequence with a cache is refused" refused 1235 1 "CREATE SEQUENCE d.cached"
must node_stop 1

# The plugin was built on another release than this one, which is also too old for lockstepctl alter's way to abort a writer.
IFS=.- read -r major minor patch _ < <(mariadbd --version | sed 's/.* Ver //')
series=$((major * 10000 + minor * 100))
must "$LS_ROOT/test/cluster/other_server.py" /usr/sbin/mariadbd "$LS_WORK/bin/mariadbd" release $((series + patch)) $((series + 4))
must node_start 1 --wsrep-new-cluster --version=5.7.99
expect_same "the plugin loads into an older release with another name, which is not a tested one" OFF "$(status 1 lockstep_server_tested)"
expect "a warning names the release" log_says 1 "never tested with a server as old as $major.$minor.4, .* Update to MariaDB $major.$minor"
[ "$series" != 101100 ] ||
    expect "wsrep_abort_thd of 10.11.4 is not used" \
        grep -q "^transparent-locks: [^;]*; alter: [^;]*wsrep_abort_thd[^;]*; build-ahead: [^;]*; row-search: [^;]*$" <<<"$(status 1 lockstep_server_missing)"
must node_stop 1

# The status plugin loads only into its own series, so the warning shows the variable's text.
must "$LS_ROOT/test/cluster/other_server.py" /usr/sbin/mariadbd "$LS_WORK/bin/mariadbd" release $((series + patch)) 110705
must sed -i '/^plugin-load-add=lockstep_status/d' "$(node_dir 1)/my.cnf"
LOCKSTEP_SERVER_PATCHES=yes must node_start 1 --wsrep-new-cluster
expect "an unknown series is named" log_says 1 "lockstep_server_missing.*single-sync: .*missing: .* server series 11.7"
