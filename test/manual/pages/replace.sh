# db4 replaces db1 of the quick start's cluster, which has backups in a bucket and an event. db6 is the proxy, and has the bucket.
must hosts_up 4 5 6
TOGETHER=1 shell "4 5 6" "apt install ./lockstep_*.deb"
shell 6 "systemctl disable --now mariadb; apt install haproxy"
setsid nsenter "--net=/run/netns/${LS_SPACE[6]}" python3 "$LS_ROOT/test/cluster/programs/strict_store.py" 9000 0.0.0.0 >/dev/null 2>&1 9>&- &
# shellcheck disable=SC2034 # the end of the test stops it
LS_PID['store']=$!
disown $!
must until_true on 6 curl -sf http://127.0.0.1:9000/_/key/name/secret
shell "1 2 3" "printf 'aws_access_key_id = name\naws_secret_access_key = secret\n' >s3-credentials; chmod 600 s3-credentials"
for i in 1 2 3; do
    [ $i = 1 ] || shell $i "scp db1:/etc/lockstep/archive.key /etc/lockstep/"
    ANSWER=y EDIT="s,https://s3.example.com,http://$LS_NET.6:9000," borrow operating/backup.md "Set up backups" $i "s3://backups/shop"
done
borrow operating/load-balancers.md "Choose a configuration" 6 "lockstepctl haproxy >"
borrow operating/load-balancers.md "Choose a configuration" 6 "systemctl restart haproxy"
# With cluster.transparent the event would move with the writer, and step 6 would find nothing.
shell 1 "lockstepctl set cluster.transparent=no"
must until_true status_is 1 lockstep_transparent OFF
must ask 1 "CREATE USER app IDENTIFIED BY 'app'; GRANT ALL ON shop.* TO app; CREATE TABLE shop.sale (id SERIAL);
    SET GLOBAL event_scheduler = ON; CREATE EVENT shop.nightly ON SCHEDULE EVERY 1 DAY DO DO 1"
shell 1 "lockstepctl switchover db1; lockstepctl switchover --any"

by_proxy() { on 6 mariadb -h 127.0.0.1 -u app -papp --skip-ssl --connect-timeout=10 -Ne "$1"; }
must until_true by_proxy "DO 1"
(while [ ! -e "$LS_WORK/enough" ]; do
    by_proxy "INSERT INTO shop.sale VALUES ()" && echo ok
    sleep 0.3
done) >"$LS_WORK/sales" 2>&1 9>&- &
application=$!
page_of() { on "$1" curl -s --oauth2-bearer "$(on "$1" cat /etc/mysql/lockstep-health.token)" "http://127.0.0.1:9200$2"; }
page_has() { page_of "$1" "$2" | grep -qE "$3"; }
is_healthy() { on "$1" lockstepctl status >"$LS_WORK/output" 2>&1 && page_has "$1" /metrics '^lockstep_healthy 1'; }

section operating/upgrade.md "Replace a machine"
borrow operating/setup.md "Add a node" 2 "lockstepctl invite"
shell 4 "$(cat "$LS_WORK/output")"
says "add db4 at $LS_NET.4 to each one.*'lockstepctl haproxy'"
says "It has the cluster's backups"
for unit in lockstep-archive lockstep-backup.timer; do
    expect "db4 runs $unit, also after a boot" on 4 sh -c "systemctl is-enabled --quiet $unit && systemctl is-active --quiet $unit"
done
expect "other users cannot read its key" on 4 runuser -u nobody -- test ! -r /etc/lockstep/archive.key
borrow operating/load-balancers.md "Choose a configuration" 6 "lockstepctl haproxy >"
borrow operating/load-balancers.md "Add or remove a node" 6 "haproxy --runtime"
step 1 "lockstepctl drain"
ANSWER=y step 2 "lockstepctl remove db1"
says "take db1 out of each one"
shell 1 "$(grep -o 'systemctl disable.*' "$LS_WORK/output")"
expect_same "db1 runs nothing of the cluster" 0 "$(on 1 ps -eo comm | grep -cE 'mariadbd|lockstep')"
EDIT=s/db1/db2/ borrow operating/load-balancers.md "Choose a configuration" 6 "lockstepctl haproxy >"
borrow operating/load-balancers.md "Add or remove a node" 6 "disable server"
expect "the proxy lists the present nodes" on 6 sh -c "grep -q 'server db4' /etc/haproxy/haproxy.cfg && ! grep 'server db1' /etc/haproxy/haproxy.cfg"
must ask 2 "SET GLOBAL event_scheduler = ON"
EXIT=1 step 2 "lockstepctl status"
says "An event runs on no node"
expect "so does the page of another node" until_true page_has 4 /health "An event runs on no node"
expect "and its metrics" page_has 4 /metrics '^lockstep_problems\{code="event",level="warning"\} 1'
EXIT=1 step 2 "lockstepctl doctor"
must ask 2 "$(grep -o 'ALTER DEFINER.*' "$LS_WORK/output")"
for i in 2 3 4; do expect "db$i is healthy, in status and in the metrics" until_true is_healthy $i; done
never_says "wsrep_cluster_address"

say "  the new machine does all that the old one did"
shell 4 "lockstepctl switchover db4"
writes_to_db4() { [ "$(by_proxy "SELECT @@wsrep_node_name")" = db4 ]; }
expect "the proxy writes to it" until_true writes_to_db4
touch "$LS_WORK/enough"
wait $application
expect_same "no write has failed" ok "$(sort -u "$LS_WORK/sales")"
expect "and none is lost" answers 4 "SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM shop.sale" "$(grep -c ok "$LS_WORK/sales")"
shell "2 3" "systemctl stop lockstep-archive"
must ask 4 "INSERT INTO shop.sale VALUES ()"
shell 4 "lockstepctl backup test"
says "equals the cluster"
shell "2 3" "systemctl start lockstep-archive"

say "  a restart with a typo"
pid=$(server_pid 4)
for typo in "innodb_bufer_pool_size=1G" "wsrep_provider_options=gcs.fc_limmit=5"; do
    shell 4 "printf '[mysqld]\n$typo\n' >/etc/mysql/mariadb.conf.d/99-typo.cnf"
    EXIT=4 shell 4 "lockstepctl restart"
    says "would not start again.*(bufer|limmit)"
done
expect_same "leaves the server running" "$pid" "$(server_pid 4)"
shell 4 "rm /etc/mysql/mariadb.conf.d/99-typo.cnf; lockstepctl restart"

say "  a joiner that cannot reach the archive"
must ip_in "${LS_SPACE[5]}" route add unreachable "$LS_NET.6"
shell 5 "$(on 4 lockstepctl invite)"
says "no archiver and takes no backups yet"
advice=$(grep -o 'lockstepctl backup setup .*' "$LS_WORK/output" | tail -n 1)
expect "is a warning on every node" until_true page_has 2 /health "db5 has no archiver"
EXIT=1 shell 2 "lockstepctl status"
says "db5: has no archiver"
must ip_in "${LS_SPACE[5]}" route del unreachable "$LS_NET.6"
ANSWER=y shell 5 "$advice"
EXIT=1 shell 2 "sleep 5; lockstepctl status"
never_says "has no archiver"
says "db5: .*proxy"
shell 6 "ssh db2 lockstepctl haproxy >/etc/haproxy/haproxy.cfg; systemctl reload haproxy"
expect "with the printed command and the proxy's new file, the cluster is healthy" eval "until_true is_healthy 2 || ! show_output"
