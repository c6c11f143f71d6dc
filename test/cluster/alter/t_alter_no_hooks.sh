# On a server that cannot build a table ahead, doctor names that guarantee, and lockstepctl alter makes a copy.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/ahead.sh
. "$(dirname "$0")/lib/ahead.sh"
ahead_begin
mkdir "$LS_WORK/bin"
LC_ALL=C sed 's/_Z21wsrep_create_applierslb/_Z21wsrep_create_applier_lb/' "$(command -v mariadbd)" >"$LS_WORK/bin/mariadbd"
chmod -R 755 "$LS_WORK/bin"
PATH=$LS_WORK/bin:$PATH
must cluster_start 1
must rows_table m 100

must ctl_exits 1 1 doctor --json
expect "doctor says what is lost" ctl_said "this node lacks .*build-ahead"
expect "alter adds an index" ctl_exits 0 1 alter t.m "ADD INDEX wanted (n)" --json
expect "  by a copy, and not by a plain statement" ctl_json "j['method'] == 'copy' and not j['blocks_writes']"
expect "  which is there" has wanted 1
