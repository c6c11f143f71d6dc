# shellcheck shell=bash
# lockstepctl init, invite and join on four hosts db1 to db4, with or without systemd. MariaDB runs on each, and Lockstep
# is installed. The caller has sourced ctl.sh, and provides `on I COMMAND...`, `machine_kill I`, `host_boot I`, and
# `server_up I` and `server_down I`, which start and stop MariaDB as an operator would.

NODE_FILE=/etc/mysql/mariadb.conf.d/62-lockstep-node.cnf
STOPS='signal|spawn .*stop mariadb'
STARTS='spawn .*(start mariadb|mariadbd --user)'
CERTIFICATES=('rename .*/ca/ca-key.pem' 'rename .*/ca/ca.pem' 'rename .*tls/key.pem' 'rename .*tls/cert.pem' 'rename .*tls/ca.pem')

runs() { exits_with "$1" on "$2" lockstepctl "${@:3}" </dev/null; }
query() { on "$1" mariadb -Ne "$2"; }
has_rows() { [ "$(query "$1" "SET wsrep_sync_wait=1; SELECT GROUP_CONCAT(id ORDER BY id) FROM shop.item" 2>&1)" = "$2" ]; }
status_of() { query "$1" "SHOW STATUS LIKE '$2'" | cut -f 2; }
invitation() { on "$1" lockstepctl invite "${@:2}" | sed -n "s/^lockstepctl join [-< ]*'\?\([^']*\).*/\1/p"; }
listening() { [ -n "$(in_space "$1" ss -Hltn "sport = :$2")" ]; }
block() { in_space "$1" nft "add table ip t$2; add chain ip t$2 c { type filter hook input priority 0; }; add rule ip t$2 c iifname eth0 tcp dport $2 reject"; }
unblock() { in_space "$1" nft "delete table ip t$2"; }

# What the commands could change: the settings, the databases, and which process the server is.
# A directory counts by its entries, because the trial of an option file comes and goes in it.
state_of() {
    on "$1" sh -c 'find /etc/my* /etc/lockstep /etc/default/garb -type d -print -o -printf "%p %s %T@\n"
        ls -d /var/lib/mysql/*/; cat /run/mysqld/*.pid 2>/dev/null' | sort | cksum
}

# unchanged CODE I REGEX ARG...: lockstepctl exits so, prints that and changes nothing.
unchanged() {
    local before
    before=$(state_of "$2")
    runs "$1" "$2" "${@:4}" && ctl_said "$3" && [ "$before" = "$(state_of "$2")" ]
}

# refuses CODE I REGEX ARG...: the same, in one line.
refuses() { unchanged "$@" && [ "$(cat "$LS_WORK/ctl.out" "$LS_WORK/ctl.err" | wc -l)" = 1 ]; }

# killed_at I STEP ARG...: see kill_at.c.
killed_at() {
    exits_with 137 on "$1" sh -c '"$@"; exit $?' sh env LD_PRELOAD=/root/kill_at.so "KILL_AT=$2" lockstepctl "${@:3}" </dev/null
}

power_cut() { machine_kill "$1" && host_boot "$1"; }

setup_first_node() {
    local step uuid
    say "  init"
    must query 1 "CREATE DATABASE shop; CREATE TABLE shop.item (id INT PRIMARY KEY); INSERT INTO shop.item VALUES (1)"
    expect "a name that is more than a word is refused" refuses 2 1 "invalid as a cluster's name" init $'a\nwsrep_on=OFF'
    expect "so is an invitation without a cluster" refuses 4 1 "Only a data node" invite
    must on 1 sh -c "printf '[mariadb]\nbinlog-format=STATEMENT\n' >/etc/mysql/mariadb.conf.d/99-own.cnf"
    expect "a later file that would override a setting is named" refuses 4 1 "binlog-format in .*99-own.cnf, line 2" init production
    must on 1 sh -c "printf '[galera]\nwsrep_on=ON\n' >/etc/mysql/mariadb.conf.d/99-own.cnf"
    expect "a node that was configured by hand is left alone" refuses 4 1 "cluster node already" init production
    must on 1 sh -c "printf '[mysqld]\nwsrep_new_cluster\n' >/etc/mysql/mariadb.conf.d/99-own.cnf"
    expect "a setting that bootstraps at each start is named" refuses 4 1 "wsrep-new-cluster in .*99-own.cnf" init production
    must on 1 sh -c "rm /etc/mysql/mariadb.conf.d/99-own.cnf
        printf '[mysqld]\nwsrep_provider_options=\"log.retention=P2D\"\n' >/etc/mysql/mariadb.conf.d/55-own.cnf"
    must in_space 1 ip address add 192.0.2.1/32 dev eth0
    expect "of two addresses none is guessed" refuses 2 1 "several addresses.*--address" init production
    must in_space 1 ip address del 192.0.2.1/32 dev eth0
    must query 1 "USE shop; CREATE SEQUENCE numbers; CREATE TABLE old (id INT PRIMARY KEY) ENGINE=MyISAM; INSERT INTO old VALUES (1);
        CREATE EVENT nightly ON SCHEDULE EVERY 1 DAY STARTS NOW() + INTERVAL 1 DAY DO DO 1"
    expect "the schema is checked first" unchanged 0 1 'ALTER TABLE .*old. ENGINE=InnoDB .*;' init production --dry-run --fix-schema
    expect "  where sequences and events need no change" eval '! ctl_said "INCREMENT BY 0|Only this node will run them"'
    expect "on a terminal, it asks whether to convert the table" eval \
        "exits_with 4 on 1 script -qec 'lockstepctl init production' /dev/null <<<n && ctl_said 'Convert 1 table to InnoDB'"
    expect "  which --yes does not answer" unchanged 4 1 "fix-schema.*other-engines=keep" init production --yes
    must killed_at 1 "${CERTIFICATES[0]}" init production --fix-schema
    must runs 0 1 init production --dry-run --json
    expect "--fix-schema leaves no finding" ctl_json 'not j.get("findings")'
    expect "a dry run shows the file" unchanged 0 1 "wsrep_node_address += ${LS_HOST[1]}\$" init production --dry-run
    expect "  and that the SQL port opens" ctl_said "Open the SQL port 3306 on all addresses"

    for step in "${CERTIFICATES[@]}" "$STOPS" "rename $NODE_FILE" "$STARTS" 'query CREATE.* VIEW' 'query GRANT ALL'; do
        expect "killed at: $step" killed_at 1 "$step" init production
    done
    expect "an unfinished cluster invites no node" runs 4 1 invite
    must power_cut 1
    expect "after a power cut, killed at its last step" killed_at 1 "rename $NODE_FILE" init production
    must runs 0 1 init production
    expect "the repeated command finishes" ctl_said "is running, with .* as its first node"
    expect "the data is kept" has_rows 1 1
    expect "and so are the provider options" eval "query 1 'SELECT @@wsrep_provider_options' | grep -qE 'log.retention = P(2D|T48H)'"
    expect "once more, it changes nothing" unchanged 0 1 "already" init production
    expect "another name is refused" refuses 4 1 "node of cluster production" init staging
    uuid=$(status_of 1 wsrep_cluster_state_uuid)
    must server_down 1
    expect "init does not bootstrap a stopped node" runs 1 1 init production
    must server_up 1
    expect_same "which starts as usual, as the same cluster" "$uuid" "$(status_of 1 wsrep_cluster_state_uuid)"
}

setup_bad_invitations() {
    local word cancelled
    say "  bad invitations"
    word=$(invitation 1 --valid 1)
    expect "the port closes when the last invitation expires" wait_until 30 eval '! listening 1 4568'
    expect "expired" refuses 4 2 "invitation has expired" join --yes "$word"
    cancelled=$(invitation 1)
    must runs 0 1 invite --cancel
    WORD=$(invitation 1)
    expect "expired, while another is open" refuses 4 2 "invitation has expired" join --yes "$word"
    expect "cancelled" refuses 4 2 "invitation was cancelled" join --yes "$cancelled"
    expect "cut short" refuses 2 2 "cut short or mistyped" join --yes "${WORD%???}"
    expect "none at all" refuses 2 2 "not an invitation" join --yes production
    expect "a member's name" refuses 4 2 "has a member db1 .* --name" join --yes --name db1 "$WORD"
    expect "a member's name and address" refuses 3 2 "cannot reach this machine" join --yes --name db1 --address "${LS_HOST[1]}" "$WORD"
    must block 2 4567
    expect "a firewall at the joiner" refuses 3 2 "cannot reach this machine" join --yes "$WORD"
    must unblock 2 4567
    must block 1 4567
    expect "a firewall at the inviter" refuses 3 2 "inviter's replication port" join --yes "$WORD"
    must unblock 1 4567

    must runs 0 3 init staging
    word=$(invitation 3)
    expect "another cluster's, on a node" refuses 4 1 "another cluster's" join --yes "$word"
    must server_down 3
    must on 3 rm $NODE_FILE
    must runs 0 3 init staging
    must runs 0 3 invite
    expect "one whose address another cluster has taken" refuses 4 2 "another cluster's.*sent nothing" join --yes "$word"
}

setup_second_node() {
    local step
    say "  join"
    must query 2 "CREATE DATABASE mine; CREATE TABLE mine.t (id INT PRIMARY KEY)"
    expect "own databases are named, and stay without --yes" unchanged 4 2 "will be lost: .*mine" join "$WORD"
    expect "a dry run, with a wrapped line" unchanged 0 2 "gcomm://${LS_HOST[1]}:4567,${LS_HOST[2]}:4567" \
        join --dry-run "${WORD:0:40}" "${WORD:40}"$'\r'
    expect "a line that was broken on its way is pasted into a shell" \
        exits_with 0 on 2 bash -c "$(on 1 lockstepctl invite | fold -w 70) --dry-run"
    must block 2 4444
    for step in "${CERTIFICATES[@]}" "$STOPS" "rename $NODE_FILE"; do
        expect "killed at: $step" killed_at 2 "$step" join --yes "$WORD"
    done
    expect "up to here its databases are untouched" on 2 test -e /var/lib/mysql/mine/t.frm
    expect "the invitation works for no other host" refuses 4 4 "has been used, by db2" join --yes "$WORD"
    expect "killed at: $STARTS" killed_at 2 "$STARTS" join --yes "$WORD"
    must wait_until 120 on 2 test -e /var/lib/mysql/sst_in_progress
    must machine_kill 2
    expect "the loss of the joiner does not stop the first node" eventually query 1 "REPLACE INTO shop.item VALUES (1)"
    must host_boot 2
    must runs 0 1 invite --cancel
    expect "after a power cut in the SST it finishes, without a valid invitation" runs 0 2 join "$WORD"
    must ctl_said "has joined cluster|already"
    expect "it has the cluster's data, though the script's port is closed" has_rows 2 1
    # shellcheck disable=SC2016 # for eval
    expect "the first node's event is the cluster's" eventually eval '[ "$(query 2 "SELECT status FROM mysql.event")" = ENABLED ]'
    must query 1 "DROP EVENT shop.nightly"
    expect "it has lost its own data" on 2 test ! -e /var/lib/mysql/mine
    expect "once more, it changes nothing" unchanged 0 2 "already" join "$WORD"
    expect "the inviter lists it" on 1 grep -q "gcomm://.*${LS_HOST[2]}:4567" $NODE_FILE
}

setup_arbitrator() {
    local word step
    say "  an arbitrator"
    must server_down 4
    word=$(invitation 2 --arbitrator)
    expect "a dry run" runs 0 4 join --dry-run "$word"
    expect "writes nothing" on 4 test ! -e /etc/lockstep/ca
    for step in "${CERTIFICATES[@]}" 'rename /etc/default/garb' 'spawn .*(start garb|garb-systemd)'; do
        expect "killed at: $step" killed_at 4 "$step" join "$word"
    done
    must exits_with 0 on 4 lockstepctl join - <<<"lockstepctl join - <<<'$word'"
    expect "it joins, with the line on standard input" ctl_said "has joined cluster .* as an arbitrator"
    expect "under its name" eval "status_of 1 lockstep_members | grep -q 'db4: Synced'"
    expect "init leaves its CA alone" refuses 4 4 "is an arbitrator" init other --address "${LS_HOST[4]}:4700"
}

setup_without_first_node() {
    local before i
    say "  the first node is lost"
    must machine_kill 1
    must wait_until 60 query 2 "INSERT IGNORE INTO shop.item VALUES (2)" 2>/dev/null
    must query 3 "CREATE DATABASE old"
    must server_down 3
    must on 3 rm $NODE_FILE
    expect "another node invites, and a former node of another cluster joins" runs 0 3 join --yes "$(invitation 2)"
    expect "with all rows" has_rows 3 1,2
    must host_boot 1
    must server_up 1
    expect "the first node returns, and accepts it" eventually has_rows 1 1,2
    expect "join without an invitation lists newer members" runs 0 1 join
    expect "in the file" on 1 grep -q "gcomm://.*${LS_HOST[3]}:4567" $NODE_FILE

    say "  the result"
    before=$(on 3 cksum /etc/mysql/lockstep-tls/cert.pem)
    expect "a node renews its certificate" runs 0 3 tls renew
    expect_different "which is new" "$before" "$(on 3 cksum /etc/mysql/lockstep-tls/cert.pem)"
    must server_down 3
    expect "and rejoins with it" runs 0 3 join
    expect "the arbitrator renews too" runs 0 4 tls renew
    expect "its files are valid" runs 0 3 tls status --dir /etc/mysql/lockstep-tls
    expect_same "no two machines share a key" 8 \
        "$(for i in 1 2 3 4; do on $i find /etc/lockstep /etc/mysql -name '*key.pem' -perm -400 ! -perm /077 -exec sha256sum {} +; done | cut -c 1-64 | sort -u | wc -l)"
    for i in status 'tls status' verify; do
        # shellcheck disable=SC2086 # a command of two words
        expect "$i needs no options" eventually runs 0 3 $i
    done
    # What doctor advises for a database with a sequence.
    must on 2 sh -c "printf '[mariadb-dump]\nsingle-transaction\nskip-add-locks\n' >/etc/mysql/mariadb.conf.d/55-dump.cnf"
    runs 0 2 doctor --json >/dev/null
    expect "doctor finds only what depends on this machine" ctl_json \
        "not [f for f in j['findings'] if f['severity'] != 'note' and f['check'] not in ('sync-time', 'round-trip', 'disk-space', 'flow-control')]"
    for i in 1 2 3; do
        expect "db$i serves the page" in_space 4 curl -sf -m 20 -o /dev/null "http://${LS_HOST[$i]}:9200/ui"
        expect_same "  and takes db1's token" right "$(in_space 4 curl -s -m 20 --oauth2-bearer "$(on 1 lockstepctl page | cut -d = -f 2)" \
            "http://${LS_HOST[$i]}:9200/health" | jq -r .token)"
    done
}

setup_after_removal() {
    say "  a node is removed, and joins again"
    must runs 0 2 remove db3 --yes
    must eventually eval 'status_of 3 wsrep_cluster_status | grep -q Disconnected'
    expect "join says how it gets back" unchanged 1 3 "has left the cluster.*remove $NODE_FILE" join
    must server_down 3
    must on 3 rm $NODE_FILE
    expect "without its option file it joins as a new member" runs 0 3 join --yes "$(invitation 1)"
    expect "and the cluster is healthy" eventually runs 0 3 status
}

# db3 and db2 leave for a cluster of their own, which ends the first one.
setup_otherwise() {
    local i tls=/etc/mysql/lockstep-tls
    must runs 0 2 remove db4 --yes
    must wait_until 60 eval '! listening 4 4567'
    expect "a removed arbitrator is not reported as running" runs 3 4 join
    say "  IPv6, other ports, a CA that is replaced, and commands to start and stop"
    for i in 3 2; do
        must server_down $i
        must on $i rm $NODE_FILE
        must in_space $i ip address add "fd00::$i/64" dev eth0 nodad
    done
    expect "the data of a node that was not the last is refused" runs 4 3 init copy
    expect "with the way out" ctl_said "remove .*grastate.dat"
    must on 3 rm /var/lib/mysql/grastate.dat
    expect "a rebuilt node makes no second cluster unasked" unchanged 4 3 "dials port 4567" init production
    expect "nor for a playbook" unchanged 4 3 "give --separate" init production --yes
    expect "  but with that option" unchanged 0 3 "Bootstrap the cluster" init production --separate --dry-run
    must runs 0 3 init copy --name first --address '[fd00::3]:4600' --health-port 0
    expect "without a health port" eval '! listening 3 9200'
    must exits_with 0 on 3 sh -ec "cd /root; lockstepctl tls init first; cd lockstep-tls
        install -o mysql -m 400 -t $tls first/*.pem; mariadb -e 'FLUSH SSL'"
    expect "a CA that the node does not trust invites no node" runs 3 3 invite
    must on 3 cp /root/lockstep-tls/ca.pem /root/lockstep-tls/ca-key.pem /etc/lockstep/ca
    must server_up 2
    expect "the new one does" runs 0 2 join --yes "$(invitation 3 --listen-port 4601)" --health-port 9300 \
        --stop-command 'touch /root/stopped; mariadb-admin shutdown' --start-command 'touch /root/started; exec mariadbd --user=mysql'
    expect "by the given commands" on 2 test -e /root/stopped -a -e /root/started
    expect "it has the rows" has_rows 2 1,2
    expect "and the cluster is healthy" eventually runs 0 2 status
    expect "with the page on its port" in_space 3 curl -gsf -m 20 -o /dev/null 'http://[fd00::2]:9300/ui'
}

setup_scenario() {
    local i
    must gcc -shared -fPIC -o "$LS_WORK/kill_at.so" "$LS_ROOT/test/cluster/shims/kill_at.c"
    for i in 1 2 4; do must on $i sh -c 'cat >/root/kill_at.so' <"$LS_WORK/kill_at.so"; done
    setup_first_node
    setup_bad_invitations
    setup_second_node
    setup_arbitrator
    setup_without_first_node
    setup_after_removal
}

# host_load_start I: a client on that host inserts into load.t, one row after the other, and connects again when it must. It
# pauses while the node is drained, as behind a load balancer, and notes each row that is acknowledged, and each error.
host_load_start() {
    # DDL would abort the other writers, even with IF NOT EXISTS.
    { query "$1" "SET wsrep_sync_wait=1; SELECT 1 FROM \`load\`.t LIMIT 0" 2>/dev/null ||
        query "$1" "CREATE DATABASE \`load\`; CREATE TABLE \`load\`.t (k VARCHAR(40) PRIMARY KEY)"; } &&
        on "$1" sh -c 'cat >/root/writer' <<'SH' && on "$1" setsid -f bash /root/writer "$1-$RANDOM" >>"$LS_WORK/acknowledged.$1" 2>>"$LS_WORK/errors.$1"
touch /root/writing
may_write() { [ -e /root/writing ] && [ ! -e /var/tmp/clustercheck.disabled ]; }
for ((round = 1; ; round++)); do
    ! may_write || for ((i = 1; ; i++)); do
        may_write && echo "INSERT INTO \`load\`.t VALUES ('$1-$round-$i'); SELECT '$1-$round-$i';" && sleep 0.05 || break
    done 2>/dev/null | mariadb --unbuffered --skip-reconnect --skip-print-query-on-error -N
    [ -e /root/writing ] || break
    sleep 0.2
done
touch /root/written
SH
}
host_load_stop() { on "$1" rm /root/writing && wait_until 60 on "$1" rm /root/written 2>/dev/null; }
host_load_count() { wc -l <"$LS_WORK/acknowledged.$1"; }
host_load_grows() {
    local before
    before=$(host_load_count "$1")
    wait_until 30 eval "[ \$(host_load_count $1) -gt $before ]"
}

# host_has_load I WRITER...: host I has every row that was acknowledged to those writers.
host_has_load() {
    local writer rows
    rows=$(query "$1" "SET wsrep_sync_wait=1; SELECT k FROM \`load\`.t" | sort)
    for writer in "${@:2}"; do
        [ -s "$LS_WORK/acknowledged.$writer" ] && [ -z "$(sort "$LS_WORK/acknowledged.$writer" | comm -23 - <(echo "$rows"))" ] || return 1
    done
}
