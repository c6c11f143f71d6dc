# shellcheck shell=bash
# A removed node stays out: without TLS, also when a member missed the removal, after an outage, and under the new member UUID
# that a lost log gives it. Its admin login ends. With certificates of one CA, its own is refused too.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
profile_without tls "the test turns TLS on by itself"
test_begin
# shellcheck source=test/cluster/certs.sh
. ./certs.sh
must with_plugin
must cluster_start 4
must keys_table 1 t.k
must ctl_exits 0 1 admin-login

password_on() { sed -n 's/.*password:\([^ ]*\) .*/\1/p' "$(node_dir "$1")/data/mysql/lockstep_admin_login.frm" | head -n 1; }
logs_in() { mariadb --no-defaults -h 127.0.0.1 -P "$(sql "$1" "SELECT @@port")" -u lockstep_admin "-p$2" -e "DO 1" 2>/dev/null; }
# stays_out NODE REGEX [OPTION]
stays_out() { log_mark "$1" && node_launch "$1" "${@:3}" && ends_within 90 "$1" && log_adds "$1" "$2"; }

known=$(password_on 4)
must logs_in 2 "$known"
must node_stop 3
must ctl_exits 0 1 remove --yes --json node4
expect "a running node is removed" ctl_json 'j["barred"] and j["login_changed"] and not j["key_revoked"]'
expect "its admin login has ended" eval "! logs_in 2 '$known'"
expect "the other nodes have the new one" logs_in 2 "$(password_on 1)"
must node_stop 4
must node_start 3
for i in 1 2 3; do node_kill "$i"; done
for i in 1 2 3; do node_launch "$i"; done
for i in 1 2 3; do must node_wait "$i" 120; done
expect "after an outage it is refused, and says how to return" stays_out 4 "was removed from the cluster. To add it again, run a new invitation"
must sed -i 's/safe_to_bootstrap: 0/safe_to_bootstrap: 1/' "$(node_dir 4)/data/grastate.dat"
expect "it bootstraps no second cluster" stays_out 4 "Not bootstrapping the cluster: it runs at" --wsrep-new-cluster
log_segments "$(node_dir 4)/data" | xargs rm -f
expect "also without its log" stays_out 4 "was removed from the cluster"
must log_adds 4 "joins as a new member"

say "  with TLS"
must authority ca
for i in 1 2 3 4; do must certificate "node$i" ca "$yesterday" "$next_month"; done
must certs_done
for i in 3 2 1; do must node_stop "$i"; done
for i in 1 2 3; do NODE_OPTIONS=$(tls "node$i") node_configure "$i"; done
for i in 1 2 3; do node_launch "$i"; done
for i in 1 2 3; do must node_wait "$i" 120; done
node_kill 3
must eventually eval "status 1 lockstep_missing_row_00 | grep -q node3"
must sql 1 "CREATE USER script@'127.0.0.1' IDENTIFIED BY 'Script-1-secret'; GRANT SUPER ON *.* TO script@'127.0.0.1'"
expect "SUPER is enough" exits_with 0 "$(ctl_program)" --no-defaults remove --yes node3 --user script --password=Script-1-secret \
    --node "127.0.0.1:$(sql 1 "SELECT @@port")"
expect "with a warning on the login" ctl_said "still knows the admin login"
expect "which still works" logs_in 2 "$(password_on 1)"
must rm "$(node_dir 3)/data/grastate.dat"
expect "as a new node, its certificate is refused" stays_out 3 "has revoked this node's certificate"
NODE_OPTIONS=$(tls node4) node_configure 3
expect "with another one it joins, under its name" node_start 3
expect "and the cluster is whole" cluster_wait_size 3 1 2 3

say "  a lost majority is removed"
must eventually eval "[ \"\$(status 1 wsrep_cluster_weight)\" = 3 ]"
for i in 2 3; do node_kill "$i"; done
must wait_until 60 eval "status 1 wsrep_cluster_status | grep -q non-Primary"
must sql 1 "SET GLOBAL wsrep_provider_options='pc.bootstrap=yes'"
for i in 2 3; do must eventually ctl_exits 0 1 remove --yes "node$i"; done
log_mark 2 3
for i in 2 3; do node_launch "$i"; done
for i in 2 3; do
    expect "node$i forms no cluster with the other" eval "ends_within 90 $i && ! log_adds $i 'New COMPONENT: primary = yes'"
done
