# shellcheck shell=bash disable=SC2016 # for eval
# The commands of "Move a single server in" work, and init --fix-schema converts all tables or none.
# db1 is the old server, db2 and db3 are the new cluster.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/hosts.sh"
. "$(dirname "$0")/lib/setup.sh"
test_begin
PAGE=$LS_ROOT/docs/operating/move-in.md
commands() { sed -nE 's/^ {4,}((lockstepctl|mariadb|zcat)\b)/\1/p' "$PAGE" | sort -u; }
# from_page I REGEX: runs the page's one command that matches, with the reader's values.
from_page() {
    local line
    line=$(commands | grep -E -- "$2") && [ "$(wc -l <<<"$line")" = 1 ] || return 1
    echo "$line" >>"$LS_WORK/followed"
    line=${line/\'old\'/\'${LS_HOST[1]}\'}
    exits_with "${EXIT:-0}" on "$1" env -C /root bash -o pipefail -c "${line/POSITION/${position:-}}" </dev/null
}
rows() {
    query "$1" "SET wsrep_sync_wait=1; SELECT * FROM shop.item ORDER BY 1; SELECT * FROM shop.line ORDER BY 1, 2;
        SELECT * FROM shop.visit ORDER BY 1; SHOW GRANTS FOR clerk" | xargs -d '\n'
}
engines() { query 1 "SELECT CONCAT_WS(' ', ENGINE, CREATE_OPTIONS) FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'shop' ORDER BY TABLE_NAME" | xargs; }
loads() {
    cp "$LS_WORK"/db1/home/{data.sql.gz,accounts.sql} "$LS_WORK/db2/home" &&
        from_page 2 "check data" && from_page 2 ^zcat && from_page 2 "<accounts"
}

must hosts_make 3
sed -n '/^   \[mysqld\]/,/```/ { /```/!s/^ *//p }' "$PAGE" | must on 1 tee /etc/mysql/mariadb.conf.d/55-own.cnf >/dev/null
for i in 1 2 3; do must server_up $i; done
must query 1 "CREATE DATABASE shop; USE shop;
    CREATE TABLE item (id INT PRIMARY KEY, made DATE DEFAULT 0, twice INT AS (2 * id) STORED) ENGINE=MyISAM ROW_FORMAT=FIXED;
    CREATE TABLE line (id INT, n INT AUTO_INCREMENT, PRIMARY KEY (id, n)) ENGINE=MyISAM;
    CREATE TABLE visit (id INT PRIMARY KEY CHECK (id > 0)) ENGINE=Aria TRANSACTIONAL=1;
    CREATE TRIGGER counts AFTER INSERT ON item FOR EACH ROW INSERT INTO visit VALUES (NEW.id);
    INSERT INTO item (id) VALUES (1); INSERT INTO line (id) VALUES (1), (1), (2);
    CREATE USER clerk; GRANT SELECT ON shop.item TO clerk"

say "  the check"
EXIT=1 expect "finds the counter" from_page 1 "migrate check$"
fix=$(sed -n 's/^ *\(ALTER TABLE .* ADD KEY .*\)/\1/p' "$PAGE")
expect "  with the page's statement" grep -qF "$fix" "$LS_WORK/ctl.out"
before=$(engines)
expect "a dry run of init predicts the refusal" unchanged 4 1 "counts within groups" init production --fix-schema --dry-run
expect "init refuses" unchanged 4 1 "no table was converted" init production --fix-schema
expect_same "  and converts none" "$before" "$(engines)"
must query 1 "$fix"
expect "after the fix, the server is ready" from_page 1 "migrate check$"

say "  a dump"
must runs 0 2 init new
must runs 0 3 join --yes "$(invitation 2)"
must from_page 1 "lock-all-tables"
must from_page 1 "system=users"
expect "loads" loads
expect "the cluster is healthy" eventually from_page 2 "lockstepctl status"
expect_same "the other node has the rows and the account" "$(rows 1)" "$(rows 3)"
must query 2 "DROP DATABASE shop; DROP USER clerk"

say "  replication"
must from_page 1 IDENTIFIED
must from_page 1 "master-data"
must from_page 1 "system=users"
must query 1 "INSERT INTO shop.item (id) VALUES (2); INSERT INTO shop.line (id) VALUES (2)"
expect "the dump loads" loads
must from_page 2 "CHANGE MASTER"
expect "catches up" eventually eval 'from_page 2 STATUS && ctl_said "Seconds_Behind_Master: 0"'
must query 1 "INSERT INTO shop.item (id) VALUES (3); UPDATE shop.line SET id = 3 WHERE id = 1; GRANT SELECT ON shop.line TO clerk"
must query 1 "CREATE TABLE shop.late (id INT, n INT AUTO_INCREMENT, PRIMARY KEY (id, n)) ENGINE=MyISAM; INSERT INTO shop.late (id) VALUES (1), (2)"
expect "a new MyISAM table stops it" eventually eval 'from_page 2 STATUS && ctl_said "Slave_SQL_Running: No"'
expect "  a write's error names what its counter needs" eval 'exits_with 1 query 2 "INSERT INTO shop.late (id) VALUES (3)" && ctl_said "ENGINE=InnoDB.*ADD KEY .column"'
expect "  which works" query 2 "ALTER TABLE shop.late ENGINE=InnoDB, ADD KEY (n); START SLAVE"
must from_page 1 "read_only = ON"
position=$(cat "$LS_WORK/ctl.out")
expect "reaches the final position" eval 'from_page 2 MASTER_GTID_WAIT && ctl_said "^0$"'
must from_page 2 "STOP SLAVE"
expect_same "the other node has all writes" "$(rows 1)" "$(rows 3)"
expect "  and takes its own" query 3 "INSERT INTO shop.item (id) VALUES (4); INSERT INTO shop.line (id) VALUES (4)"
expect_same "  and has the new table's rows" 1.1,2.1 "$(query 3 "SELECT GROUP_CONCAT(id, '.', n ORDER BY id) FROM shop.late")"
must query 1 "SET GLOBAL read_only = OFF; DROP TABLE shop.late"

say "  init"
must query 1 "SET check_constraint_checks = 0; INSERT INTO shop.visit VALUES (-1)"
position=$(query 1 "SELECT @@gtid_binlog_pos")
expect "a dry run finds a row that InnoDB does not take" unchanged 4 1 "InnoDB does not take the rows of table" init production --fix-schema --dry-run
expect "init refuses" unchanged 4 1 "no table was converted" init production --fix-schema
expect_same "  converts none" "$before" "$(engines)"
expect_same "  and logs nothing" "$position" "$(query 1 "SELECT @@gtid_binlog_pos")"
must query 1 "DELETE FROM shop.visit WHERE id < 0"

must query 1 "CREATE TABLE shop.broken (id INT) ENGINE=MyISAM; FLUSH TABLES"
must on 1 rm /var/lib/mysql/shop/broken.MYI
expect "nor does it pass over a table that cannot be opened" unchanged 4 1 "broken. cannot be read" init production --fix-schema
must query 1 "DROP TABLE shop.broken"

must on 1 sh -c 'mkdir /var/lib/whole && mount --bind /var/lib/mysql /var/lib/whole && mount -t tmpfs -o size=32M small /var/lib/mysql &&
    ln -s /var/lib/whole/* /var/lib/mysql && chown mysql /var/lib/mysql'
expect "a dry run finds too little disk space" unchanged 4 1 "InnoDB needs about" init production --fix-schema --dry-run
must on 1 umount /var/lib/mysql /var/lib/whole

must on 1 sh -c "printf '[mysqld]\nbinlog_ignore_db=logs\n' >/etc/mysql/mariadb.conf.d/56-own.cnf"
expect "a setting with which no node starts is found before the stop" unchanged 4 1 "does not start with binlog_ignore_db" init production --fix-schema
must on 1 rm /etc/mysql/mariadb.conf.d/56-own.cnf

# The last table is locked for reading, which lets the trial pass and holds its conversion up.
waits() { [ -n "$(query 1 "SELECT 1 FROM information_schema.PROCESSLIST WHERE INFO LIKE '$1%'")" ]; }
on 1 mariadb -e "LOCK TABLES shop.visit READ; DO SLEEP(600)" >/dev/null 2>&1 &
must wait_until 30 waits "DO SLEEP"
must query 1 "SET GLOBAL lock_wait_timeout = 1"
expect "a conversion fails at its last table" unchanged 3 1 "All tables have their old storage engines" init production --fix-schema
expect "  which it names" grep -qF '`shop`.`visit`' "$LS_WORK/ctl.err"
expect_same "  and the others are as they were" "$before" "$(engines)"
must query 1 "SET GLOBAL lock_wait_timeout = DEFAULT"
on 1 sh -c 'echo $$ >/root/pid; exec lockstepctl init production --fix-schema' >/dev/null 2>&1 </dev/null &
must wait_until 60 waits 'ALTER TABLE `shop`.`visit`'
must on 1 sh -c 'kill -KILL $(cat /root/pid)'
expect "after a kill of init, the server takes it back" eventually eval '[ "$before" = "$(engines)" ]'
must query 1 "KILL $(query 1 "SELECT ID FROM information_schema.PROCESSLIST WHERE INFO LIKE 'DO SLEEP%'")"

wanted=$(rows 1)
expect "the dry run passes" from_page 1 "fix-schema --dry-run"
expect "  and says so" ctl_said "will convert 3 tables"
expect_same "  without a change" "$before" "$(engines)"
expect "init converts" from_page 1 "fix-schema$"
expect "  and mentions log_slave_updates" ctl_said "Set log_slave_updates=ON"
expect_same "  which is set" 1 "$(query 1 "SELECT @@log_slave_updates")"
expect_same "all tables are in InnoDB" 3 "$(engines | grep -o InnoDB | wc -l)"
expect_same "  with their rows" "$wanted" "$(rows 1)"
expect_same "  and their trigger" 9 "$(query 1 "INSERT INTO shop.item (id) VALUES (9); SELECT MAX(id) FROM shop.visit")"
expect "the cluster is healthy" eventually from_page 1 "lockstepctl status"
expect_same "every command of the page has run" "$(commands)" "$(sort -u "$LS_WORK/followed")"
