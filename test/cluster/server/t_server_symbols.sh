# The installed server has all internals that the provider uses, whatever it calls itself. An old release and an unknown series are warned of.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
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

must mkdir -m 755 "$LS_WORK/bin"
PATH=$LS_WORK/bin:$PATH

# The plugin was built on another release than this one, which is also too old for lockstepctl alter's way to abort a writer.
IFS=.- read -r major minor patch _ < <(mariadbd --version | sed 's/.* Ver //')
series=$((major * 10000 + minor * 100))
must "$LS_ROOT/test/cluster/programs/other_server.py" /usr/sbin/mariadbd "$LS_WORK/bin/mariadbd" release $((series + patch)) $((series + 4))
must node_start 1 --wsrep-new-cluster --version=5.7.99
expect_same "the plugin loads into an older release with another name, which is not a tested one" OFF "$(status 1 lockstep_server_tested)"
expect "a warning names the release" log_says 1 "never tested with a server as old as $major.$minor.4, .* Update to MariaDB $major.$minor"
[ "$series" != 101100 ] ||
    expect "wsrep_abort_thd of 10.11.4 is not used" grep -q "^safety: .*wsrep_abort_thd" <<<"$(status 1 lockstep_server_missing)"
must node_stop 1

# The status plugin loads only into its own series.
must "$LS_ROOT/test/cluster/programs/other_server.py" /usr/sbin/mariadbd "$LS_WORK/bin/mariadbd" release $((series + patch)) $((series + 100 + patch))
must sed -i '/^plugin-load-add=lockstep_status/d' "$(node_dir 1)/my.cnf"
LOCKSTEP_SERVER_PATCHES=yes must node_start 1 --wsrep-new-cluster
expect "an unknown series is named" log_says 1 "never tested with server series $major.$((minor + 1))"
expect "  and gets the patches that pass the self-check" sql 1 "CREATE DATABASE d; CREATE SEQUENCE d.cached"
