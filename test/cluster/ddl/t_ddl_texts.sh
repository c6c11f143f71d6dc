# DDL whose text the server or the provider rewrites means the same on all nodes.
# shellcheck source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
other_engines keep
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t"

# both_say WANTED QUERY
both_say() { values_are '=' "$1" "$(run 1 "$2")" && values_are '=' "$1" "$(run 2 "SET wsrep_sync_wait = 15; $2")"; }

event="SELECT CONCAT_WS(' ', interval_value, definer, comment) FROM mysql.event WHERE db = 't'"
must run 1 "CREATE EVENT e ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1;
    CREATE PROCEDURE weekly() ALTER EVENT e ON SCHEDULE EVERY 7 DAY COMMENT 'weekly';
    CREATE PROCEDURE hand_over() ALTER DEFINER = event@event EVENT e COMMENT 'theirs';
    CREATE PROCEDURE by_variable() ALTER EVENT e ON SCHEDULE EVERY @days DAY"
for _ in 1 2; do
    must run 1 "CALL weekly(); CALL hand_over(); SELECT COUNT(*) FROM mysql.user; CALL weekly()" >/dev/null
done
expect "ALTER EVENT in a procedure that is called again" both_say "7 root@localhost weekly" "$event"
must run 1 "CALL hand_over(); CALL weekly(); CALL hand_over()"
expect "with a definer" both_say "7 event@event theirs" "$event"
must run 1 "/*!50106 ALTER */ /*!50117 DEFINER = CURRENT_USER() */ /*!50106 EVENT e COMMENT 'dumped' */"
expect "in executable comments" both_say "7 root@localhost dumped" "$event"
expect_same "each call with a variable in the schedule is refused" 3 "$(printf '%s;\n' "SET @days = 3" "CALL by_variable()"{,,} |
    client 1 --force t 2>&1 | grep -c '^ERROR 1180 .*Write its value')"
must run 1 "CREATE PROCEDURE every_so(days INT) ALTER EVENT e ON SCHEDULE EVERY days DAY; CALL every_so(2); CALL every_so(5)"
expect "the procedure's own variable arrives as its value" both_say "5 root@localhost dumped" "$event"

must run 1 "CREATE USER lender@localhost$IDENTIFIED; GRANT SELECT ON t.* TO lender@localhost WITH GRANT OPTION"
no_role=$(run 1 "SET wsrep_on = OFF; GRANT SELECT ON t.* TO CURRENT_ROLE" 2>&1 | grep -o '^ERROR [0-9]*')
for statement in "GRANT SELECT ON t.* TO" "REVOKE SELECT ON t.* FROM"; do
    expect_same "$statement CURRENT_ROLE fails without a role" "$no_role" \
        "$(client 1 --user=lender -e "$statement CURRENT_ROLE" 2>&1 | grep -o '^ERROR [0-9]*')"
done
for statement in "GRANT SELECT ON *.* TO" "GRANT SELECT ON mysql.db TO" "REVOKE ALL, GRANT OPTION FROM"; do
    expect "$statement CURRENT_ROLE too" eval "! run 1 '$statement CURRENT_ROLE' 2>/dev/null"
done
expect "and no node takes the account for the role" both_say Y "SELECT select_priv FROM mysql.db WHERE user = 'lender'"

must client 1 --user=lender -e "PREPARE s FROM 'SET PASSWORD=PASSWORD(''Other-pass.4'')'; EXECUTE s"
expect "a prepared SET PASSWORD is for its own account" both_say lender "SELECT user FROM mysql.user WHERE password = PASSWORD('Other-pass.4')"

for charset in ucs2 utf16 utf32; do
    must run 1 "SET default_storage_engine = Aria, enforce_storage_engine = Aria, old_mode = 'ZERO_DATE_TIME_CAST',
        default_regex_flags = 'DOTALL', system_versioning_alter_history = KEEP, alter_algorithm = COPY;
        SET character_set_connection = $charset; CREATE TABLE in_$charset (a INT)"
    expect "the session's settings arrive under $charset" both_say Aria \
        "SELECT engine FROM information_schema.tables WHERE table_schema = 't' AND table_name = 'in_$charset'"
done
