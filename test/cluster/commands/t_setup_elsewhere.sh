# lockstepctl init and join on machines that are not Debian's: they prove that their option file takes effect, and name
# what is missing, before they stop the server. Each refusal's advice is followed.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/hosts.sh"
. "$(dirname "$0")/lib/setup.sh"
test_begin
need cmake openssl
must hosts_make 2
put() { on "$1" sh -c "cat >$2"; }
# hide I FILE, reveal I FILE
hide() { on "$1" sh -c "touch /tmp/empty && mount --bind /tmp/empty $2"; }
reveal() { on "$1" umount "$2"; }

# Both get the layout of an RPM system, and then what `cmake --install` puts into /etc.
must env DESTDIR="$LS_WORK/destination" cmake --install "$(dirname "$PROVIDER")" >"$LS_WORK/cmake.log"
for i in 1 2; do
    must on $i sh -c 'mv /etc/mysql/mariadb.conf.d/40-small.cnf /root && rm -r /etc/mysql'
    must tar -C "$LS_WORK/destination" -cf "$LS_WORK/db$i/home/etc.tar" etc
    must on $i tar -C / -xf /root/etc.tar
    must on $i sh -c "{ printf '[client-server]\nsocket=/run/mysqld/mysqld.sock\n'; cat /root/40-small.cnf; } >/etc/my.cnf"
done
encryption=$'[mysqld]\nplugin_load_add=file_key_management\nfile_key_management_filename=/etc/keys.txt\n'
printf '1;%s\n7;%s\n' "$(openssl rand -hex 32)" "$(openssl rand -hex 32)" >"$LS_WORK/keys"
must put 1 /etc/keys.txt <"$LS_WORK/keys"
must on 1 sh -c 'cat >>/etc/my.cnf' <<<"$encryption"
for i in 1 2; do must server_up $i; done
must query 1 "CREATE DATABASE shop; CREATE TABLE shop.item (id INT PRIMARY KEY) ENCRYPTED=YES ENCRYPTION_KEY_ID=7;
    INSERT INTO shop.item VALUES (1)"

say "  init"
expect "a server that includes no directory" refuses 4 1 "add the line '!includedir /etc/my.cnf.d' at the end of /etc/my.cnf" init production
for i in 1 2; do
    must on $i sh -c "mkdir -p /etc/my.cnf.d && echo '!includedir /etc/my.cnf.d' >>/etc/my.cnf"
    must put $i /etc/my.cnf.d/galera.cnf <<'CNF'
[mysqld]
binlog_format=ROW
bind-address=0.0.0.0
wsrep_on=0
wsrep_provider=/usr/lib64/galera/libgalera_smm.so
wsrep_cluster_name="my_wsrep_cluster"
wsrep_sst_method=rsync
wsrep_sst_auth=root:
CNF
done
must on 1 sh -c "cp /etc/my.cnf /root && printf '[galera]\nwsrep-on=0\n' >>/etc/my.cnf"
expect "a line behind the directory" refuses 4 1 "wsrep-on in /etc/my.cnf, line" init production
must on 1 sh -c "cp /root/my.cnf /etc && printf '[mysqld]\nskip-wsrep-on\n' >>/etc/my.cnf"
expect "a spelling that only the server knows" refuses 4 1 "would have wsrep-on=FALSE" init production
must on 1 sh -c "cp /root/my.cnf /etc && printf '[mysqld]\nplugin_load=file_key_management\n' >>/etc/my.cnf"
expect "a line that drops the plugin" refuses 4 1 "plugin-load in /etc/my.cnf.*Write plugin_load_add" init production
must on 1 sh -c "cp /root/my.cnf /etc && printf '[mysqld]\nno_such_option=1\n' >>/etc/my.cnf"
expect "an option with which it would not start again" refuses 4 1 "would not start again.*no_such_option" init production
must on 1 cp /root/my.cnf /etc
must hide 1 /usr/lib/mysql/plugin/lockstep_status.so
expect "a status plugin that does not load" refuses 3 1 "cannot load the status plugin.*/usr/lib/mysql/plugin" init production
must reveal 1 /usr/lib/mysql/plugin/lockstep_status.so
must hide 1 /usr/bin/wsrep_sst_mariabackup
expect "absent SST scripts" refuses 3 1 "Install the package mariadb-server-galera" init production --dry-run
must reveal 1 /usr/bin/wsrep_sst_mariabackup

must server_down 1
must on 1 sh -c "grep -v includedir /etc/my.cnf >/etc/own.cnf"
start='exec mariadbd --defaults-file=/etc/own.cnf --user=mysql'
must on 1 setsid -f sh -c "$start >>/var/log/lockstep-mariadb.log 2>&1"
must wait_until 120 query 1 "DO 1" 2>/dev/null
expect "a server with a file of its own" refuses 4 1 "runs with --defaults-file=/etc/own.cnf" init production --start-command "$start"
must on 1 sh -c "echo '!includedir /etc/my.cnf.d' >>/etc/own.cnf"
expect "with the advice followed, init succeeds" runs 0 1 init production --start-command "$start"
expect_same "its file sorts after galera.cnf, and is the only one" /etc/my.cnf.d/zz-lockstep-node.cnf "$(on 1 sh -c 'find /etc/my* -name "*lockstep-node*"')"
expect "and is found again" unchanged 0 1 already init production

say "  join"
word=$(invitation 1)
expect "a joiner without the key management plugin" refuses 4 2 "encrypted with the keys of file_key_management" join "$word"
must put 2 /etc/my.cnf.d/encryption.cnf <<<"$encryption"
expect "without the key file" refuses 4 2 "cannot be read.*/etc/keys.txt" join "$word"
must put 2 /etc/keys.txt < <(head -n 1 "$LS_WORK/keys")
expect "without a table's key" refuses 4 2 "key 7, which is missing from /etc/keys.txt" join "$word"
must put 2 /etc/keys.txt < <(head -n 1 "$LS_WORK/keys" && echo "7;$(openssl rand -hex 32)")
expect "with another key of that number" refuses 4 2 "key 7, which differs" join "$word"
must put 2 /etc/keys.txt < <(echo "# a copy" && tr a-f A-F <"$LS_WORK/keys")
must put 2 /etc/my.cnf.d/pages.cnf <<<$'[mysqld]\ninnodb_page_size=8k'
expect "with another page size" refuses 4 2 "innodb-page-size=16384" join "$word"
must on 2 rm /etc/my.cnf.d/pages.cnf
expect "with the keys, the same invitation works" runs 0 2 join "$word"
expect "and the encrypted table is readable" has_rows 2 1
expect "nothing was upgraded" on 2 test ! -e /var/log/lockstep-upgrade.log
