# `lockstepctl standalone` gives a server with every acknowledged commit and safe settings: from a running cluster, after a
# crash of all nodes on one that is behind, and from the node's own log. Without quorum it refuses.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/planned.sh"
NODE_CNF="log-bin=binlog
log-slave-updates
loose-lockstep-health-timeout=2"
NODE_OPTIONS="cluster.managed=no" # no commit may sync InnoDB
test_begin
must with_plugin
must cluster_start 5
must keys_table 1 t.k
for i in 1 2 3 4 5; do supervise $i; done
standalone_exits() { exits_with "$1" manage "$2" standalone "${@:3}"; }
is_safe() {
    [ "$(sql "$1" "SELECT @@wsrep_on, @@innodb_flush_log_at_trx_commit, @@sync_binlog")" = $'0\t1\t1' ] &&
        [ ! -e "$(node_dir "$1")/data/grastate.dat" ] && ! grep -v '^#' "$(node_dir "$1")/my.cnf" | grep -E '^(loose-)?(wsrep|lockstep)|lockstep_status'
}
# has_rows LOAD NODE: as nothing_lost, on a server without wsrep.
has_rows() {
    local acknowledged
    acknowledged=$(grep -x "$1-[0-9]*" "$LS_WORK/load.$1" | sort -u) && [ -n "$acknowledged" ] &&
        [ -z "$(comm -23 <(echo "$acknowledged") <(sql "$2" "SELECT k FROM t.k" | sort))" ]
}
# binlog_has_rows NODE: once each.
binlog_has_rows() {
    [ "$(mariadb-binlog --no-defaults -v "$(node_dir "$1")"/data/binlog.?????? | grep '^###' | grep -o "'[abc]-[0-9]*'" | sort)" = \
        "$(sql "$1" "SELECT QUOTE(k) FROM t.k" | sort)" ]
}

say "  from a running cluster"
load_start a 1 t.k
must load_grows a
load_stop a
before=$(cksum <"$(node_dir 5)/my.cnf")
expect "it asks first" standalone_exits 4 5
expect "a dry run" standalone_exits 0 5 --dry-run
expect "warns that the cluster goes on" ctl_said "The cluster goes on with"
expect_same "and changes nothing" "$before" "$(cksum <"$(node_dir 5)/my.cnf")"
touch "$(node_dir 5)/broken"
expect "a start that fails is reported" standalone_exits 3 5 --yes
rm "$(node_dir 5)/broken"
expect "the repeated command finishes" standalone_exits 0 5 --yes
expect "the settings are safe" is_safe 5
expect "all rows are there" has_rows a 5
expect "once more, it has nothing to do" standalone_exits 0 5 --yes
must sql 5 "INSERT INTO t.k VALUES ('own')"
node_kill 5
expect "it starts after a crash" standalone_exits 0 5 --yes
expect_same "with its own commit" own "$(sql 5 "SELECT k FROM t.k WHERE k = 'own'")"
must node_stop 5

say "  a node that was removed"
must ctl_exits 0 1 remove node4 --yes
expect "status there says so" eventually eval 'ctl_exits 1 4 status && ctl_said "node4: is disconnected.*removed"'
expect "restart refuses at once" exits_with 4 manage 4 restart
expect "with that reason" ctl_said "has left the cluster: .*removed"
expect "so does standalone" standalone_exits 4 4 --yes
expect "which names the way on" ctl_said "add --alone"
expect "and that works" standalone_exits 0 4 --yes --alone --bootstrap-command="$(node_dir 4)/start --wsrep-new-cluster"
expect "with all rows" has_rows a 4
must node_stop 4

say "  after a crash of all nodes, on one that is behind"
load_start b 1 t.k
must load_grows b
kill -STOP "$(node_pid 3)"
must load_grows b
must load_grows b
for i in 3 1 2; do node_kill $i; done
load_stop b
expect "without quorum it refuses" standalone_exits 4 3 --yes
expect "and says what to do" ctl_said "Start the other nodes"
node_launch 1
node_launch 2
expect "with them it succeeds" standalone_exits 0 3 --yes
expect "after a warning that the other nodes take writes" ctl_said "does not reach this server: stop them first"
expect "the settings are safe" is_safe 3
expect "all rows are there" has_rows b 3
must node_stop 3
must node_wait 1
must node_wait 2
must sql 1 "INSERT INTO t.k VALUES ('b-0')"
read -ra advised < <(sed -n "s/.*is not here: 'lockstepctl \([^']*\)'.*/\1/p" "$LS_WORK/ctl.out")
lists_later_row() {
    exits_with 0 "$(ctl_program)" --defaults-file="$(node_dir 1)/my.cnf" --user=app --socket="$(node_dir 1)/sock" "${advised[@]}" &&
        [ "$(grep -oE "'[ab]-[0-9]+'" "$LS_WORK/ctl.out" | sort -u)" = "'b-0'" ]
}
expect "the advised command lists just what was written there since" eventually lists_later_row

say "  the other nodes are lost"
must sql 1 "SET GLOBAL innodb_flush_log_at_timeout=600" # the last commits are only in the write-set log
load_start c 1 t.k
must load_grows c
must load_grows c
for i in 1 2; do node_kill $i; done
load_stop c
mv "$(node_dir 1)/my.cnf" "$LS_WORK/aside.cnf"
grep -v '^wsrep' "$LS_WORK/aside.cnf" >"$(node_dir 1)/my.cnf"
expect "with its settings moved aside, it refuses" standalone_exits 4 1 --yes
expect "and says to put them back" ctl_said "put its option file back"
expect "or to see its log" ctl_said "see 'lockstepctl log'"
must exits_with 0 "$(ctl_program)" --defaults-file="$LS_WORK/aside.cnf" log --unconfirmed --rows
expect "which has the last commits" ctl_said "'$(tail -n 2 "$LS_WORK/load.c" | head -n 1)'"
mv "$LS_WORK/aside.cnf" "$(node_dir 1)/my.cnf"
expect "--alone applies the node's own log" standalone_exits 0 1 --yes --alone \
    --bootstrap-command="$(node_dir 1)/start --wsrep-new-cluster"
expect "the settings are safe" is_safe 1
expect "all rows are there" eval 'has_rows a 1 && has_rows b 1 && has_rows c 1'
[ "${PROFILE:-}" = production ] || expect "and in the binary log, once each" binlog_has_rows 1
