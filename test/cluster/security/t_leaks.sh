# A cluster from init gives nothing away. Markers stand for a password, a table's name, a key and a row. After a day's commands
# and failures, an outsider, a local user and another tenant look for them, and root looks in all files.
# db1 and db2 are nodes with encrypted tables, db3 is their arbitrator, and db4 is the outsider. Packets are captured in db1's namespace.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/setup.sh"
. "$(dirname "$0")/lib/hosts.sh"
test_begin
need openssl setpriv python3
must hosts_make 4

PASSWORD=Marker-password-1 TABLE=marker_table KEY=marker-key ROW=marker-row
hex() { printf %s "$1" | od -An -vtx1 | tr -d ' \n'; }
SECRETS="$PASSWORD|$KEY|$ROW|$(hex $KEY)|$(hex $ROW)"
MARKERS="$SECRETS|$TABLE"
# found REGEX COMMAND...: prints the matches in its output. It fails without any output, since then nothing was searched.
found() { "${@:2}" >"$LS_WORK/searched" && [ -s "$LS_WORK/searched" ] && { grep -aioE -- "$1" "$LS_WORK/searched" | sort -u || true; }; }
as_local_user() { on "$1" setpriv --reuid=65534 --regid=65534 --clear-groups "${@:2}"; }
as_tenant() { on 1 mariadb --user=other --password=other -Ne "$1"; }
files_with() { on "$1" grep -rlsaiE -D skip -- "$2" /etc/mysql /etc/lockstep /var/lib /var/log /run /tmp /var/tmp || true; }
page() { in_space 4 curl -s -m 20 "http://${LS_HOST[1]}:9200$1"; }

setsid nsenter "--net=/run/netns/${LS_SPACE[1]}" python3 "$LS_ROOT/test/cluster/security/capture.py" "$LS_WORK/packets" 9>&- &
LS_PID[capture]=$!
disown $!
must wait_until 30 test -e "$LS_WORK/packets"

key="1;$(openssl rand -hex 32)"
for i in 1 2; do
    must on $i sh -c "echo '$key' >/etc/mysql/keys.txt; cat >/etc/mysql/mariadb.conf.d/55-own.cnf" <<'CNF'
[mysqld]
plugin_load_add=file_key_management
file_key_management_filename=/etc/mysql/keys.txt
innodb_encrypt_tables=ON
innodb_encrypt_log=ON
innodb_encryption_threads=1
innodb_encryption_rotation_iops=10000
encrypt_tmp_files=ON
CNF
done

say "  the cluster is made"
must runs 0 1 init production
# The system tablespace has the undo records, and a new server encrypts it in the background.
must wait_until 60 eval "query 1 'SELECT MIN_KEY_VERSION FROM information_schema.INNODB_TABLESPACES_ENCRYPTION
    WHERE SPACE = 0 AND ROTATING_OR_FLUSHING = 0' | grep -qx 1"
must query 1 "CREATE DATABASE shop; CREATE TABLE shop.$TABLE (k VARBINARY(40) PRIMARY KEY, v VARCHAR(40));
    USE shop; INSERT INTO $TABLE SELECT CONCAT('$KEY-', seq), '$ROW' FROM seq_1_to_3000"
on 2 setsid -f sh -c 'while [ ! -e /root/joined ]; do ss -Hltn "sport = :4444" >>/root/listeners
    setpriv --reuid=65534 ps -eo args >>/root/processes; sleep 0.2; done'
must on 1 lockstepctl invite >"$LS_WORK/invitation"
must exits_with 0 on 2 bash <"$LS_WORK/invitation"
must on 2 touch /root/joined
must runs 0 3 join "$(invitation 1 --arbitrator)"

say "  a day's work"
must query 1 "CREATE USER owner IDENTIFIED BY '$PASSWORD'; GRANT ALL ON shop.* TO owner; CREATE DATABASE other;
    CREATE USER other@localhost IDENTIFIED BY 'other'; GRANT ALL ON other.* TO other@localhost"
must eval "! query 1 \"CREATE USER owner IDENTIFIED BY '$PASSWORD'\" 2>/dev/null"
must query 2 "SET PASSWORD FOR owner = PASSWORD('$PASSWORD'); UPDATE shop.$TABLE SET v = '$ROW, changed'"
query 1 "SET wsrep_sync_wait=1; BEGIN; UPDATE shop.$TABLE SET v = '$ROW, lost' WHERE k = '$KEY-1'; DO SLEEP(60); COMMIT" 2>/dev/null &
loser=$!
must wait_until 30 eval "query 1 'SHOW PROCESSLIST' | grep -q 'DO SLEEP'"
must query 2 "UPDATE shop.$TABLE SET v = '$ROW, won' WHERE k = '$KEY-1'"
must eval "! wait $loser"
must query 1 "ALTER TABLE shop.$TABLE ADD COLUMN w INT"
must query 2 "SET wsrep_on=OFF; ALTER TABLE shop.$TABLE COMMENT 'differs'"
must query 1 "ALTER TABLE shop.$TABLE DROP COLUMN w"
must wait_until 60 eval "status_of 1 lockstep_ddl_differences | grep -q $TABLE"
for command in status doctor conflicts verify 'scrub --once'; do
    # shellcheck disable=SC2086 # a command with its option
    on 1 lockstepctl $command >"$LS_WORK/${command%% *}.out" 2>&1 </dev/null
done
expect "root sees the names, and has reached the other node" grep -q "$TABLE" "$LS_WORK/conflicts.out" "$LS_WORK/verify.out"
must runs 0 1 diagnose --report /root/report.tar.gz
# The admin login's password, the page's token, the key of the tables, and any private key.
own=$(on 1 sh -c "grep -ohE '[[:alnum:]_-]{24,}' /var/lib/mysql/mysql/lockstep_admin_login.frm /etc/mysql/keys.txt /etc/mysql/lockstep-health.token" |
    grep -v '^[a-z_-]*$' | paste -sd'|')
expect_silent "a bug report has no secret" found "$SECRETS|$own|PRIVATE KEY" on 1 tar -xzOf /root/report.tar.gz
expect "  but the other node's log" eval "on 1 tar -xzOf /root/report.tar.gz --wildcards '*-db2/lockstep.log' | grep -c 'SST received' >/dev/null"
must on 1 install -d -o mysql /var/tmp/archive /var/tmp/bucket
expect "a backup without a key is refused" eval "! on 1 lockstepctl backup file:///var/tmp/bucket >/dev/null 2>&1 </dev/null"
must runs 0 1 backup /var/tmp/archive
must query 2 "UPDATE shop.$TABLE SET v = '$ROW, archived' WHERE k = '$KEY-2'; ALTER USER owner IDENTIFIED BY '$PASSWORD'"
expect "the log is archived" runs 0 1 archive --once /var/tmp/archive
expect_different "a client with default options gets TLS" "Ssl_cipher" \
    "$(on 4 env MYSQL_PWD=$PASSWORD mariadb -h "${LS_HOST[1]}" -u owner -Ne "SHOW STATUS LIKE 'Ssl_cipher'" | xargs)"

say "  an outsider"
expect_silent "finds nothing in the packets" found "$MARKERS" cat "$LS_WORK/packets"
for path in / /health /metrics /history /ui; do expect_silent "nor at $path" found "$MARKERS" page $path; done
expect "  although the packets were captured" grep -aq "GET /metrics" "$LS_WORK/packets"
# shellcheck disable=SC2016 # for awk
expect_same "could not reach the SST's script" "127.0.0.1:4444" "$(on 2 awk '{ print $4 }' /root/listeners | sort -u | xargs)"

say "  a local user"
for i in 1 2 3; do
    expect_silent "can read no secret on db$i" eval \
        "as_local_user $i grep -rlsaiE -D skip '$SECRETS' /etc/mysql /etc/lockstep /var/lib /var/log /run /tmp /var/tmp || true"
done
expect_silent "has seen none in the process list, nor the invitation" found "$SECRETS|lockstep1-" on 2 cat /root/processes
must as_local_user 1 touch /var/tmp/clustercheck.disabled
expect "cannot drain a node" eval "! wait_until 4 eval '! in_space 4 curl -sf -m 20 -o /dev/null http://${LS_HOST[1]}:9200/'"
must on 1 rm /var/tmp/clustercheck.disabled

say "  another tenant"
must on 1 mariadb <"$LS_ROOT/plugin/status/views.sql"
must query 1 "GRANT SELECT ON lockstep.* TO other@localhost"
for statement in 'SHOW GLOBAL STATUS' 'SHOW GLOBAL VARIABLES' 'SELECT * FROM information_schema.SESSION_STATUS' \
    'SELECT * FROM lockstep.conflicts' 'SELECT * FROM lockstep.events'; do
    expect_silent "learns nothing from $statement" found "$MARKERS|shop" as_tenant "$statement"
done
must query 1 "GRANT PROCESS ON *.* TO other@localhost"
expect_same "  until it has PROCESS" "$TABLE" "$(found $TABLE as_tenant 'SELECT * FROM lockstep.conflicts')"

say "  root"
for i in 1 2 3; do expect_silent "finds no password, key or row in the files of db$i" files_with $i "$SECRETS"; done

say "  a server with another certificate"
must on 2 sh -ec 'cd /etc/mysql; openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=db2 -keyout own.key -out own.pem 2>/dev/null
    chown mysql own.key; printf "[mysqld]\nssl_key=/etc/mysql/own.key\nssl_cert=/etc/mysql/own.pem\n" >mariadb.conf.d/99-own.cnf'
must server_down 2
must server_up 2
on 1 lockstepctl doctor --json >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err" </dev/null
expect "gets no login" ctl_said "does not admit the server's certificate"
must eventually runs 0 2 admin-login
expect "until its root has said so" eventually eval "! on 1 lockstepctl doctor --json 2>&1 </dev/null | grep -q 'cannot log in'"

say "  the step that gives an upgraded cluster the same"
must on 2 rm /etc/mysql/mariadb.conf.d/99-own.cnf
must server_down 2
must server_up 2
must eventually runs 0 1 admin-login
expect "admin-login demands the nodes' certificates once all have them" on 1 grep -q by-ca /var/lib/mysql/mysql/lockstep_admin_login.frm
