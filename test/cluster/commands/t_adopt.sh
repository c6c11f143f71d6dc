# lockstepctl adopt takes two nodes and an arbitrator without TLS, with rsync and mysqldump as their SST methods, to what
# init gives. Writes go on, the command is killed at each step, and afterwards the cluster invites a node.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/hosts.sh"
. "$(dirname "$0")/lib/setup.sh"
. "$(dirname "$0")/commands/adopt.sh"
test_begin
need rsync
must hosts_make 4
for i in 1 3; do must gcc -shared -fPIC -o "$LS_WORK/db$i/home/kill_at.so" "$LS_ROOT/test/cluster/shims/kill_at.c"; done
name="MariaDB Galera Cluster"
must by_hand 1 /etc/mysql/my.cnf "$name" "gcache.size=16M;log.retention=P2D" wsrep_sst_method=rsync
must by_hand 2 "$OWN_FILE" "$name" "gcache.size=16M" wsrep_sst_method=rsync bind_address=0.0.0.0
must on 3 sh -c "cat >/etc/default/garb" <<SH
GALERA_NODES='${LS_HOST[1]}:4567 ${LS_HOST[2]}:4567'
export GALERA_GROUP='$name'
GALERA_OPTIONS=gcache.size=16M
SH
must node_up 1 --wsrep-new-cluster
must node_up 2
must arbitrator_up 3
must wait_until 60 has_members 1 3
must query 2 "SET GLOBAL wsrep_sst_method = mysqldump"
must host_load_start 1
must host_load_start 2
ssts=$(sst_count)

say "  an adoption is undone"
must undisturbed 1 runs 0 2 adopt
must host_load_stop 2
must server_down 2
must on 2 rm "$NODE_FILE"
must node_up 2
must query 2 "SET GLOBAL wsrep_sst_method = mysqldump"
must host_load_start 2
must query 1 "DROP USER lockstep_admin; DROP VIEW mysql.lockstep_admin_login"

say "  the first node"
expect "a machine that is no member is refused" refuses 4 4 "make this machine a member" adopt
expect "invite names the command" refuses 4 1 "lockstepctl adopt" invite
runs 1 1 doctor >/dev/null
expect "so does doctor" ctl_said "lockstepctl adopt"
expect "so does init" refuses 4 1 "lockstepctl adopt" init production
expect "a dry run shows the file" unchanged 0 1 "gcache.size=16M;log.retention=P2D;socket.transition=yes;socket.ssl_key" adopt --dry-run
expect "  and the line that would override it" ctl_said "Comment out wsrep-provider-options in /etc/mysql/my.cnf"
for step in 'query CREATE.* VIEW' 'query GRANT ALL' "${CERTIFICATES[@]}" 'rename .*lockstep-node.cnf' \
    'rename /etc/.*(my|mariadb).cnf' "$STOPS" "$STARTS"; do
    expect "killed at: $step" undisturbed 2 killed_at 1 "$step" adopt
    [ "$LS_FAULTS" = 0 ] || exit 1
done
must undisturbed 2 runs 0 1 adopt
expect "the repeated command finishes, and names the rest" ctl_said "Next, run 'lockstepctl adopt' on: (db2, garb|garb, db2)"
expect "the node is back in rotation" eventually in_space 1 curl -sf -o /dev/null "http://${LS_HOST[1]}:9200/"
expect "it has kept its options" grep -qE '^P(2D|T48H)$' <<<"$(option_of 1 log.retention)"
expect_same "and its SST method" rsync "$(query 1 "SELECT @@wsrep_sst_method")"
expect "once more, it changes nothing" unchanged 0 1 "adopted already" adopt
expect "it invites no node yet" refuses 4 1 "Run 'lockstepctl adopt' on" invite
runs 1 1 tls status >/dev/null
expect "tls status says what is left" ctl_said "lockstepctl adopt"

say "  the arbitrator"
expect "a dry run" unchanged 0 3 "GALERA_GROUP=\"$name\"" adopt --dry-run
for step in "${CERTIFICATES[@]}" 'rename /etc/default/garb$' signal 'spawn .*garb-systemd'; do
    expect "killed at: $step" undisturbed 2 killed_at 3 "$step" adopt
done
expect "the repeated command finishes" undisturbed 1 undisturbed 2 runs 0 3 adopt
expect_silent "no client has got an error" cat "$LS_WORK"/errors.?

say "  a power cut of all, half way"
for i in 1 2; do must host_load_stop $i; done
for i in 1 2 3; do must power_cut $i; done
must arbitrator_up 3
server_up 1 &
must node_up 2
must wait $!
must wait_until 60 has_members 1 3
must query 2 "SET GLOBAL wsrep_sst_method = mysqldump"
for i in 1 2; do expect "db$i has every acknowledged row" host_has_load $i 1 2; done
for i in 1 2; do must host_load_start $i; done

say "  the last node"
must undisturbed 1 runs 0 2 adopt
expect "it says that it was the last" ctl_said "All members are adopted"
expect_same "mysqldump is replaced" mariabackup "$(query 2 "SELECT @@wsrep_sst_method")"
expect "both nodes take writes" undisturbed 1 undisturbed 2 sleep 3
is_first_class 1 2
expect "the arbitrator has ended its transition" eventually on 3 grep -q "socket.transition has ended" /var/log/lockstep-garb.log
expect "no member admits a plain connection" is_refused 4 "" "it uses TLS, and this node does not"
must runs 0 3 tls renew --if-due
expect_silent "the timer has removed the option everywhere" eval \
    "for i in 1 2 3; do on \$i grep -rs socket.transition /etc/mysql /etc/default/garb; done; true"
expect_same "no node has needed an SST" "$ssts" "$(sst_count)"

say "  the result"
expect "an adopted node invites" runs 0 4 join "$(invitation 1)"
expect "the joiner reaches all members" eventually runs 0 4 status
must runs 0 2 restart
must on 2 sh -c "cp -r /etc/mysql/lockstep-tls /etc/mysql/own-tls && chown -R mysql /etc/mysql/own-tls && sed -i s/lockstep-tls/own-tls/g $NODE_FILE"
must runs 0 2 restart
expect "a node with other TLS files in its option file" refuses 4 2 "give that file another name" adopt
must on 2 mv "$NODE_FILE" /etc/mysql/mariadb.conf.d/61-former.cnf
expect "  is adopted with that advice" runs 0 2 adopt
for i in 1 2; do must host_load_stop $i; done
expect_silent "still no client has got an error" cat "$LS_WORK"/errors.?
for i in 1 2 4; do expect "db$i has every acknowledged row" host_has_load $i 1 2; done
