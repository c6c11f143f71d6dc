# Variables that Lockstep does not know break nothing: keywords, hundreds of them, and plugins that come and go. All nodes get the origin's path.
# node2 runs without patches.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
test_begin
must with_plugin
must gcc -shared -fPIC -I/usr/include/mariadb/server -o "$LS_WORK/plugins/current.so" "$LS_ROOT/test/cluster/consistency/variables.c"
must gcc -shared -fPIC -I/usr/include/mariadb/server -DIMITATION -o "$LS_WORK/plugins/imitation.so" "$LS_ROOT/test/cluster/consistency/variables.c"
must chmod -R a+rX "$LS_WORK/plugins"
NODE_CNF=$(printf '%s\n' "$NODE_CNF" plugin-load-add=imitation plugin-load-add=current imitation-path=CURRENT_SCHEMA)
UNPATCHED_NODES=2
must cluster_prepare 2
must node_start 1 --wsrep-new-cluster --imitation-obstinate=1
must node_start 2 --current-user=1 --current-stubborn=1
must sql 1 "CREATE DATABASE t; CREATE DATABASE lib"
both() { echo "$(run 1 "SET wsrep_sync_wait = 15; $1" | xargs)/$(run 2 "SET wsrep_sync_wait = 15; $1" | xargs)"; }
has_tables() { [ "$(both "SHOW TABLES LIKE '$1'")" = "$2/$2" ] && node_is_synced 1 && node_is_synced 2; }
creates_under() { grep -q "Command 1 assigns <$2>" "$(node_log "$1")"; }
last_assigned() { grep -o 'assigns <.*>' "$(node_log "$1")" | tail -1; }

must run 1 "CREATE TABLE days (id INT PRIMARY KEY, at TIMESTAMP NULL, day DATE AS (DATE(at)) STORED, k TEXT UNIQUE)"
for i in 1 2; do
    must run $i "SET wsrep_sync_wait = 15, time_zone = '+09:00'; INSERT INTO days (id, at) VALUES ($i, '2024-03-01 02:00')"
done
expect_same "a keyword and a refused value lose no row" 2/2 "$(both "SELECT COUNT(*) FROM days WHERE day = '2024-03-01'")"
expect "  and that value is reported" log_says 2 "refuses another node's value of [a-z]+ "

must run 1 "CREATE TABLE past (id INT PRIMARY KEY) WITH SYSTEM VERSIONING"
all=$(seq -f 'current_v%g = 1' -s , 0 399)
for i in 1 2; do
    must run $i "SET wsrep_sync_wait = 15, $all, current_zone = 'of$i', system_versioning_alter_history = KEEP; ALTER TABLE past ADD c$i INT;
        CREATE TABLE many$i (id INT PRIMARY KEY)"
done
expect "hundreds of variables displace none of the server's" has_tables 'many%' "many1 many2"
expect "  and the last of them travels" creates_under 2 of1
expect "  also from a node without patches" creates_under 1 of2

must run 1 "UNINSTALL SONAME 'current'"
for i in 1 2; do must run $i "CREATE TABLE gone$i (id INT PRIMARY KEY)"; done
expect "DDL works after UNINSTALL SONAME" has_tables 'gone%' "gone1 gone2"
must run 2 "SET wsrep_on = OFF; INSTALL SONAME 'current'"
must run 2 "SET current_zone = 'alone'; CREATE TABLE alone (id INT PRIMARY KEY); SET STATEMENT current_v1 = 2, \`current_user\` = 2 FOR DROP TABLE gone1"
must run 1 "CREATE TABLE beside (id INT PRIMARY KEY)"
expect "  and with the plugin on one node" has_tables '%e' "alone beside"
expect "  also under its SET STATEMENT" has_tables 'gone%' gone2
must run 1 "SET wsrep_on = OFF; INSTALL SONAME 'current'"
must run 1 "SET current_zone = 'later'; CREATE TABLE later (id INT PRIMARY KEY)"
expect "a plugin that was installed later has its variables sent" wait_until 10 creates_under 2 later

# On an older series only the log shows the path that an applier has while it parses.
has_real_path() { [ -n "$(sql 1 "SHOW VARIABLES LIKE 'imitation\_path'")" ]; }
must run 1 "CREATE FUNCTION lib.found () RETURNS TEXT DETERMINISTIC RETURN 'lib'; CREATE FUNCTION found () RETURNS TEXT DETERMINISTIC RETURN 'own'"
# follows NODE STATEMENTS NAME PATH SCHEMA: its view, routine and trigger have that path on the other node, and call the function of that schema.
follows() {
    run "$1" "SET wsrep_sync_wait = 15; CREATE TABLE $3 (c VARCHAR(9) PRIMARY KEY); $2; CREATE VIEW $3_v AS SELECT found() c;
        CREATE FUNCTION $3_f () RETURNS TEXT DETERMINISTIC RETURN found(); CREATE TRIGGER $3 BEFORE INSERT ON $3 FOR EACH ROW SET NEW.c = found()" &&
        has_tables "$3\_v" "$3_v" || return 1
    if has_real_path; then
        [ "$(both "BEGIN; INSERT INTO $3 VALUES (''); SELECT c FROM $3; ROLLBACK; SELECT c, t.$3_f() FROM $3_v")" = "$5 $5 $5/$5 $5 $5" ]
    else
        [ "$(last_assigned $((3 - $1)))" = "assigns <$4>" ]
    fi
}
for i in 1 2; do
    expect "the path of a session on node$i travels" follows $i "SET SESSION path = 'lib'" set$i lib lib
    expect "  and ends with its statements" follows $i "DO 0" usual$i CURRENT_SCHEMA own
    expect "  but that of SET STATEMENT is refused" is_refused $i "SET STATEMENT path = 'lib' FOR CREATE VIEW odd AS SELECT found()" "Use SET SESSION path"
done
must sql 2 "SET GLOBAL path = 'lib'"
expect "so does a new global path" follows 2 "DO 0" changed lib lib
