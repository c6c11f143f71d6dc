# Under secure_timestamp=YES, a write is refused if the other nodes would replace one of its times by their own.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
NODE_CNF="secure-timestamp=YES"
profile_without schema "its DEFAULT CURRENT_TIMESTAMP column differs under secure_timestamp=YES"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t"
must run 1 "CREATE TABLE made (id INT PRIMARY KEY, n INT, at TIMESTAMP DEFAULT NOW());
    CREATE TABLE changed (id INT PRIMARY KEY, n INT, at TIMESTAMP(6) DEFAULT NOW(6) ON UPDATE NOW(6), other TIMESTAMP NULL);
    CREATE TABLE past (id INT PRIMARY KEY) WITH SYSTEM VERSIONING"
advice="secure_timestamp=SUPER"

expect "the present time is accepted" run 1 "INSERT INTO made (id) VALUES (1); INSERT INTO past VALUES (1);
    INSERT INTO changed (id, other) VALUES (1, '2001-01-01'); DO SLEEP(1); UPDATE changed SET n = 1"
expect "a given time is refused" is_refused 1 "INSERT INTO made VALUES (2, 0, '2001-01-01')" "$advice"
expect "so is an update that keeps an older one" is_refused 1 "UPDATE made SET n = 1" "$advice"
expect "and a deletion from a system-versioned table" is_refused 1 "DELETE FROM past" "$advice"

must sql 1 "SET GLOBAL wsrep_provider_options = 'ddl.unsafe=report'"
must run 1 "INSERT INTO made VALUES (3, 0, '2001-01-01')"
year() { run 2 "SET wsrep_sync_wait = 1; SELECT YEAR(at) FROM made WHERE id = $1"; }
expect_different "the server does replace such a time" 2001 "$(year 3)"

for i in 2 1; do
    must node_stop $i
    must node_start $i --secure-timestamp=SUPER
done
must run 1 "INSERT INTO made VALUES (4, 0, '2001-01-01')"
expect_same "but not after the advice" 2001 "$(year 4)"
