# shellcheck shell=bash
# A node turns the wsrep_mode of MariaDB 12 off that would skip cascades in an IST. Older servers lack its name, so a debugger sets its bit.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
need gdb
test_begin
[ "${PATCHES:-}" != no ] || test_skip "a node without patches knows the mode only by its name"
must cluster_start 2
must keys_table 1 t.k
mode() { (as_server gdb -batch -nx -readnever -iex 'set auto-solib-add off' -p "$(node_pid 2)" -ex "print $1" 2>&1) | sed -n 's/^[$]1 = //p'; }
expect_same "the bit is set" 128 "$(mode '*(long *) &wsrep_mode = 128')"
must sql 1 "INSERT INTO t.k VALUES ('a')"
must tables_equal "1 2" t.k
expect "the node refuses the mode before it applies rows" log_says 2 "Refusing wsrep_mode=APPLIER_SKIP_FK_CHECKS_IN_IST"
expect_same "  and has turned it off" 0 "$(mode '*(long *) &wsrep_mode')"
