# On either transport, mariabackup copies tables with a DATA DIRECTORY. Aria's, and all for rsync, are refused by name.
# Files that are not provably the joiner's are named and never deleted, such as the donor's on a shared path. The advice works.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/hosts.sh
. "$(dirname "$0")/lib/hosts.sh"
# shellcheck source=test/cluster/lib/setup.sh
. "$(dirname "$0")/lib/setup.sh"
test_begin
must install -d -o mysql "$LS_WORK/srv" # all hosts share it
must hosts_make 2
volume=/var/lib/volume
tables=(far parts myisam aria)
for i in 1 2; do
    must on $i install -d -o mysql $volume
    must on $i sh -c "printf '[sst]\nssl-mode=DISABLED\n' >/etc/mysql/mariadb.conf.d/55-sst.cnf"
done
must runs 0 1 init production --other-engines=keep
must runs 0 2 join --yes "$(invitation 1)"

log_of() { echo "$LS_WORK/db$1/var/log/lockstep-mariadb.log"; }
said() { tail -n "+${logged[$1]}" "$(log_of "$1")" | grep -qE -- "$2"; }
refused_tables() { tail -n "+${logged[1]}" "$(log_of 1)" | sed -n 's/\. .*//; s/.*Refusing an SST request because of //p'; }
has_exited() { ! on 2 pgrep -x mariadbd >/dev/null; }
is_synced() { [ "$(status_of "$1" wsrep_local_state_comment 2>/dev/null)" = Synced ]; }
rows_of() { query "$1" "SET wsrep_sync_wait=1; $(printf 'SELECT GROUP_CONCAT(id ORDER BY id) FROM t.%s;' "${tables[@]}")" 2>&1; }
recreate() { query 1 "USE t; CREATE TABLE copy (id INT PRIMARY KEY) SELECT id FROM $1; DROP TABLE $1; RENAME TABLE copy TO $1"; }

# launch METHOD: starts db2, and returns when it is Synced or has exited. Then its script ends too, as under systemd.
launch() {
    logged=(0 "$(($(wc -l <"$(log_of 1)") + 1))" "$(($(wc -l <"$(log_of 2)") + 1))")
    on 2 setsid -f sh -c 'echo $$ >/run/session; exec mariadbd --user=mysql "$@" >>/var/log/lockstep-mariadb.log 2>&1' \
        sh "--wsrep-sst-method=$1" &&
        wait_until 30 said 2 'Starting MariaDB' && wait_until 180 eval 'is_synced 2 || has_exited' || return 1
    # shellcheck disable=SC2016 # for that shell
    is_synced 2 || on 2 sh -c 'while pids=$(pgrep -s "$(cat /run/session)"); do kill -KILL $pids 2>/dev/null; sleep 0.2; done'
}

# Stops db2, changes every table without it, and removes its position.
fall_behind() {
    next=$((${next:-0} + 2))
    server_down 2 && query 1 "$(printf "INSERT INTO t.%s VALUES ($next), ($next + 1);" "${tables[@]}") FLUSH TABLES" &&
        on 2 rm /var/lib/mysql/grastate.dat
}

for transport in group script; do
    say "  sst.transport=$transport"
    must query 1 "DROP DATABASE IF EXISTS t; CREATE DATABASE t; USE t;
        CREATE TABLE far (id INT PRIMARY KEY) DATA DIRECTORY='$volume';
        CREATE TABLE parts (id INT PRIMARY KEY) PARTITION BY HASH (id) (PARTITION near, PARTITION far DATA DIRECTORY='$volume');
        CREATE TABLE myisam (id INT PRIMARY KEY) ENGINE=MyISAM DATA DIRECTORY='$volume' INDEX DIRECTORY='$volume';
        CREATE TABLE aria (id INT PRIMARY KEY) ENGINE=Aria DATA DIRECTORY='$volume'"
    must query 2 "SET wsrep_sync_wait=1; SELECT 1 FROM t.aria; SET GLOBAL wsrep_sst_method=rsync"
    runs 0 1 doctor --json >/dev/null
    expect "doctor names the tables for the node with rsync" ctl_json \
        'sorted(f["problem"].split(": ")[1] for f in j["findings"] if f["check"] == "sst-tables") == ["t.aria.", "t.far, t.parts, t.myisam."]'
    must on 2 sed -i "s/sst.transport=group/sst.transport=$transport/" $NODE_FILE
    [ $transport = group ] || for i in 1 2; do must on $i sed -i '/^sockopt/d; /^wsrep_sst_receive_address/d' $NODE_FILE; done
    must fall_behind
    must launch mariabackup
    must has_exited
    expect_same "the donor names Aria's table" t.aria "$(refused_tables)"
    expect "the joiner has the advice" said 2 'Copy their rows into new tables without it, and drop them'
    must recreate aria
    must launch rsync
    must has_exited
    expect_same "the donor names the tables" "t.far, t.myisam, t.parts#P#far" "$(refused_tables)"
    expect "the joiner has the advice" said 2 'Set wsrep_sst_method=mariabackup on the joiner'
    expect "  and its files" on 2 test -e $volume/t/far.ibd
    must launch mariabackup
    must is_synced 2
    expect "by that transport" eval "query 2 'SELECT @@wsrep_provider_options' | grep -q 'sst.transport = $transport'"
    expect_same "with all rows" "$(rows_of 1)" "$(rows_of 2)"
    expect "InnoDB's files are on the volume" on 2 test -e $volume/t/far.ibd -a -e "$volume/t/parts#P#far.ibd"
    expect "MyISAM's former file is named" said 2 "The file $volume/myisam.MYD is no longer used"
    expect "  and kept" on 2 sh -c "rm $volume/myisam.MYD $volume/myisam.MYI $volume/aria.MAD"
    must query 2 "INSERT INTO t.far VALUES (-$next); INSERT INTO t.parts VALUES (-$next - 1)"
    expect "the nodes are equal" runs 0 1 verify t.far t.parts
done

say "  the data directory is moved aside"
must fall_behind
must on 2 sh -c "mv /var/lib/mysql /var/lib/mysql.old && install -d -o mysql -g mysql /var/lib/mysql"
before=$(on 2 cksum $volume/t/far.ibd)
must launch mariabackup
expect "the SST names the file in its way" said 2 "The file $volume/t/far.ibd is in the way of the table t.far"
expect "  with the advice" said 2 "left from this node's former data or a failed SST, move them away"
must launch mariabackup
expect "the next start exits before it asks a donor" eval "has_exited && said 2 'in the way of the SST' && ! said 1 'requested state transfer'"
expect_same "the former data keep that file" "$before" "$(on 2 cksum $volume/t/far.ibd)"
must on 2 mv $volume/t $volume/t.old
must launch mariabackup
expect_same "the advice leads to all rows" "$(rows_of 1)" "$(rows_of 2)"

say "  a path that both nodes share"
must fall_behind
must query 1 "CREATE TABLE t.shared (id INT PRIMARY KEY) DATA DIRECTORY='/srv'; INSERT INTO t.shared VALUES (7)"
tables+=(shared)
for attempt in first second; do
    must launch mariabackup
    expect "the $attempt start names the donor's file" said 2 "The file /srv/t/shared.ibd is in the way"
    expect "  and leaves it" on 1 test -e /srv/t/shared.ibd
done
expect "the advice is to recreate the table" said 2 "recreate those tables without DATA DIRECTORY"
must recreate shared
must on 2 rm -rf $volume/t # what the failed SST had put there, and has named too
must launch mariabackup
expect_same "which leads to all rows" "$(rows_of 1)" "$(rows_of 2)"
