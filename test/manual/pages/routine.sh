# An administrator's routine on the quick start's cluster, behind its proxy on db6: shared settings, drift, a blocker, a deadlock,
# a full writer, a dropped database and accounts that are bound to a host. Then a failover, a replaced machine and a rolling restart.
must hosts_up 4 6
TOGETHER=1 shell "4 6" "apt install ./lockstep_*.deb"
shell 6 "systemctl disable --now mariadb"
borrow quickstart.md "Quick start" 6 "apt install haproxy"
setsid nsenter "--net=/run/netns/${LS_SPACE[6]}" python3 "$LS_ROOT/test/cluster/programs/strict_store.py" 9000 0.0.0.0 >/dev/null 2>&1 9>&- &
LS_PID['store']=$!
disown $!
must ask 1 "CREATE USER app IDENTIFIED BY 'hush-hush'; GRANT ALL ON shop.* TO app; USE shop;
    CREATE TABLE orders (id INT PRIMARY KEY, state VARCHAR(40)); INSERT INTO orders VALUES (1, 'new'), (2, 'new');
    CREATE SEQUENCE number; CREATE TABLE line (id INT PRIMARY KEY DEFAULT NEXTVAL(number), of_order INT, FOREIGN KEY (of_order) REFERENCES orders (id));
    CREATE TRIGGER first_line AFTER INSERT ON orders FOR EACH ROW INSERT INTO line (of_order) VALUES (NEW.id);
    CREATE FUNCTION twice(n INT) RETURNS INT DETERMINISTIC RETURN 2 * n; CREATE VIEW doubled AS SELECT twice(id) AS id FROM orders;
    CREATE PROCEDURE place(n INT) INSERT INTO orders VALUES (n, 'new'); CREATE EVENT nightly ON SCHEDULE EVERY 1 DAY DO DO 1; CALL place(3)"

# by_proxy SQL: as the application on db4's machine.
by_proxy() { on 4 mariadb -h db6 -u app -phush-hush --skip-ssl --connect-timeout=10 --unbuffered -Ne "$1" shop; }
writer() { by_proxy "SELECT @@wsrep_node_name" 2>/dev/null | tr -dc 0-9 | grep .; }
page_has() { on "$1" curl -s --oauth2-bearer "$(on "$1" cat /etc/mysql/lockstep-health.token)" "http://127.0.0.1:9200$2" | grep -qE "$3"; }
is_healthy() { on "$1" lockstepctl status >"$LS_WORK/output" 2>&1 && page_has "$1" /metrics '^lockstep_healthy 1'; }
must until_true writer >/dev/null

section operating/settings.md "Change a setting"
EDIT='/--reset/d' step 2 "lockstepctl set --list"
says "max_connections.*in force"
shell 3 "lockstepctl set wait_timeout=600 performance_schema=ON innodb_buffer_pool_size=192M"
says "pending"
SETTINGS="SELECT CONCAT_WS(' ', @@max_connections, @@GLOBAL.wait_timeout, @@innodb_buffer_pool_size DIV 1048576, @@performance_schema)"
for i in 1 2 3; do expect "db$i has them, but for the pending one" answers $i "$SETTINGS" "500 600 192 OFF"; done

say "  drift"
must ask "$(writer)" "SET GLOBAL innodb_lock_wait_timeout = 900"
EXIT=1 shell 3 "lockstepctl doctor"
says "innodb_lock_wait_timeout"
shell 3 "$(grep -o 'lockstepctl set innodb_lock_wait_timeout=[0-9]*' "$LS_WORK/output")"
expect "the printed command ends it" eval "! on 3 lockstepctl doctor | grep innodb_lock_wait_timeout"

section operating/troubleshooting.md "Statements hang"
by_proxy "BEGIN; UPDATE orders SET state = 'confidential' WHERE id = 1; DO SLEEP(300)" >/dev/null 2>&1 9>&- &
holds_row() { answers "$(writer)" "SELECT SUM(trx_rows_modified) FROM information_schema.INNODB_TRX" 1; }
must until_true holds_row
by_proxy "UPDATE orders SET state = 'confidential too' WHERE id = 1" 9>&- &
waiter=$!
other=$(($(writer) % 3 + 1))
must until_true eval "! on $other lockstepctl diagnose >/dev/null"
EXIT=1 step "$other" "lockstepctl diagnose"
says "db$(writer): connection [0-9]+ of app@.* blocks 1 other"
says "UPDATE orders SET state = \? WHERE id = \?"
advice=$(grep -o 'KILL [0-9]*' "$LS_WORK/output")
borrow operating/troubleshooting.md "Report a bug" "$other" "lockstepctl diagnose --report"
shell "$other" "tar -tzf report.tar.gz"
says "db1/lockstep.log" && says "db3/settings.json" && says "db$other/error.log"
# shellcheck disable=SC2016 # expanded on the host
expect_silent "the report has no password, token or row" on "$other" sh -c \
    '! tar -xzOf /root/report.tar.gz | grep -aF -e hush-hush -e confidential -e "$(cat /etc/mysql/lockstep-health.token)"'
must ask "$(writer)" "$advice"
expect "the printed KILL frees the waiter" wait $waiter

section operating/troubleshooting.md "Find the cause of deadlock errors"
crossing() { by_proxy "BEGIN; UPDATE orders SET state = 'confidential' WHERE id = $1; DO SLEEP(3); UPDATE orders SET state = 'paid' WHERE id = $2; COMMIT"; }
expect "one of two sessions gets error 1213" eval '{ crossing 1 2 & crossing 2 1; wait $!; } 2>&1 | grep "ERROR 1213" >/dev/null'
step "$other" "lockstepctl conflicts"
says "deadlock" && says "shop.orders" && says "app@"
never_says "confidential|paid"

section_end
say "  a writer without a free connection"
# A pool that grows until it gets error 1040, and keeps asking.
nsenter "--net=/run/netns/${LS_SPACE[4]}" /usr/bin/python3 -c '
import sys, time, pymysql
pool = []
while len(pool) < 510:
    try:
        pool.append(pymysql.connect(host=sys.argv[1], user="app", password="hush-hush"))
    except pymysql.Error:
        time.sleep(0.5)' "$LS_NET.6" 9>&- &
LS_PID['crowd']=$!
disown $!
expect "is an error on another node's page" wait_until 60 page_has "$other" /health "refuses-connections"
expect "and in the metric that the alert reads, with the advice" wait_until 10 page_has "$other" /metrics '^lockstep_problem_info\{.*refuses-connections.*lockstepctl set'
shell "$other" "lockstepctl set max_connections=600"
expect "which lets the pool in" until_true eval "! pid_alive ${LS_PID[crowd]}"

must until_true on 6 curl -sf http://127.0.0.1:9000/_/key/name/secret
shell "1 2 3" "printf 'aws_access_key_id = name\naws_secret_access_key = secret\n' >s3-credentials; chmod 600 s3-credentials"
for i in 1 2 3; do
    [ $i = 1 ] || shell $i "scp db1:/etc/lockstep/archive.key /etc/lockstep/"
    ANSWER=y EDIT="s,https://s3.example.com,http://$LS_NET.6:9000," borrow operating/backup.md "Set up backups" $i "s3://backups/shop"
done
section operating/backup.md "Restore one database"
must by_proxy "CALL place(4)"
dump() { on "$1" mariadb-dump --routines --events --compact shop | grep -v SETVAL | tr -d '`' | cksum; }
before=$(dump 2)
must by_proxy "DROP DATABASE shop"
shell 2 "lockstepctl log --since '10 minutes ago' --table 'shop.*'"
seqno=$(grep -B 1 "DROP DATABASE" "$LS_WORK/output" | grep -oE '^ *[0-9]+' | tail -n 1 | xargs)
ANSWER=y EDIT="s/4711/$seqno/" step 2 "lockstepctl restore"
expect_same "the database is as it was" "$before" "$(dump 3)"
expect_same "and the application works" 10 "$(by_proxy "CALL place(5); SELECT MAX(id) FROM doubled")"

section operating/load-balancers.md "Accounts that are bound to a host"
must ask 1 "CREATE USER web@'$LS_NET.4' IDENTIFIED BY 'web'"
step "1 2 3" "proxy_protocol_networks"
shell "1 2 3" "echo proxy_protocol_networks=$LS_NET.6 >>/etc/mysql/mariadb.conf.d/62-lockstep-node.cnf"
EDIT='s/haproxy >/haproxy --proxy-protocol >/' borrow operating/load-balancers.md "Choose a configuration" 6 "lockstepctl haproxy >"
shell 6 "systemctl reload haproxy"
web_logs_in() { on 4 mariadb -h db6 -u web -pweb --skip-ssl --connect-timeout=10 -e "DO 1" 2>/dev/null; }
expect "such an account logs in through the proxy" wait_until 20 web_logs_in

section_end
say "  a power cut of the writer"
lost=$(writer) || must false
left=$(seq 3 | grep -v "$lost" | xargs)
other=${left%% *}
machine_kill "$lost"
has_moved() { [[ $(writer) = [!"$lost"] ]]; }
must until_true has_moved
expect_same "the new writer has the settings" "600 600 192 OFF" "$(by_proxy "$SETTINGS")"
expect "the metrics name the missing node" until_true page_has "$other" /metrics "^lockstep_problem_info\{.*db$lost.*missing|missing.*db$lost"
shell "$other" "lockstepctl set wait_timeout=700 event_scheduler=ON"

say "  db4 replaces it"
ANSWER=y shell "$other" "lockstepctl remove db$lost"
shell 4 "$(on "$other" lockstepctl invite)"

nodes="$left 4"
shell 4 "echo proxy_protocol_networks=$LS_NET.6 >>/etc/mysql/mariadb.conf.d/62-lockstep-node.cnf; mariadb -e \"SET GLOBAL proxy_protocol_networks = '$LS_NET.6'\""
EDIT="s/db2 lockstepctl haproxy/db4 lockstepctl haproxy --proxy-protocol/" borrow operating/load-balancers.md "Add or remove a node" 6 "haproxy --runtime"
EDIT="s/db1/db$lost/g" borrow operating/load-balancers.md "Add or remove a node" 6 "disable server"

say "  a rolling restart"
(while [ ! -e "$LS_WORK/enough" ]; do
    writer || echo failed
    sleep 0.3
done) >"$LS_WORK/writers" 9>&- &
asking=$!
TOGETHER=1 rolling_restart "$nodes"
touch "$LS_WORK/enough"
wait $asking
expect_same "the writer has moved once, and no client has failed" 2 "$(uniq "$LS_WORK/writers" | wc -l)"
for i in $nodes; do
    expect "db$i has all settings" answers "$i" "$SETTINGS" "600 700 192 ON"
    expect "db$i is healthy, in status and in the metrics" eval "wait_until 15 is_healthy $i || ! show_output"
done
shell 4 "lockstepctl verify"
