# An InnoDB table with a DATA DIRECTORY keeps its folder when it is renamed into another database, and mariabackup would
# leave a joiner without it. The donor refuses and names it. The advice works, whatever links InnoDB leaves behind.
# shellcheck source=test/cluster/lib/machines.sh
. "$(dirname "$0")/lib/machines.sh"
test_begin
must hosts_make 2
volume=/var/lib/volume
for i in 1 2; do must on $i install -d -o mysql $volume; done
must runs 0 1 init production
must runs 0 2 join --yes "$(invitation 1)"

said() { grep -qE -- "$2" "$(server_log "$1")"; }
refused_tables() { sed -n 's/\. .*//; s/.*Refusing an SST request because of //p' "$(server_log 1)" | tail -n 1; }
is_synced() { query "$1" "SHOW STATUS LIKE 'wsrep_local_state_comment'" 2>/dev/null | grep -q Synced; }
rows_of() { query "$1" "SET wsrep_sync_wait=1; SELECT SUM(id) FROM t.far UNION ALL SELECT SUM(id) FROM t.parts" 2>&1 | paste -sd " "; }
doctor_names() {
    runs 0 1 doctor --json >/dev/null
    ctl_json "{f['problem'].split(': ')[1] for f in j['findings'] if f['check'] == 'sst-tables'} == $1"
}

# needs_sst METHOD: boots db2 without its position, and returns when it is Synced or has exited.
# The boot ends the script of a failed SST, whose pid is then used again.
needs_sst() {
    { has_no_server 2 || server_down 2; } && machine_kill 2 && host_boot 2 || return 1
    on 2 rm -f /var/lib/mysql/{grastate.dat,wsrep_sst.pid} && : >"$(server_log 2)" &&
        on 2 sed -i "s/^\(wsrep_sst_method *=\).*/\1 $1/" "$NODE_FILE" && server_launch 2 &&
        wait_until 30 said 2 'Starting MariaDB' && wait_until 180 eval 'is_synced 2 || has_no_server 2'
}

must query 1 "CREATE DATABASE staging; CREATE DATABASE t; USE staging;
    CREATE TABLE new_far (id INT PRIMARY KEY) DATA DIRECTORY='$volume';
    CREATE TABLE new_parts (id INT PRIMARY KEY) PARTITION BY HASH (id) (PARTITION near, PARTITION far DATA DIRECTORY='$volume');
    CREATE TABLE t.placed (id INT PRIMARY KEY, b TEXT, FULLTEXT (b)) DATA DIRECTORY='$volume';
    INSERT INTO new_far VALUES (1), (2); INSERT INTO new_parts VALUES (3), (4);
    RENAME TABLE new_far TO t.far, new_parts TO t.parts"
expect "doctor names the renamed tables" doctor_names "{'t.far, t.parts.'}"
# After a checkpoint mariabackup no longer finds them in the redo log, and reports no error.
must server_down 2 && must server_down 1 && must server_up 1
must needs_sst mariabackup
expect "the joiner does not end Synced" has_no_server 2
expect_same "the donor names the tables" "t.far, t.parts#P#far" "$(refused_tables)"
must said 2 'Rebuild them with ALTER TABLE \.\.\. FORCE'
must query 1 "ALTER TABLE t.far FORCE; ALTER TABLE t.parts FORCE"
expect "doctor is content after the advice" doctor_names "set()"

say "  such a table is dropped"
must query 1 "CREATE TABLE t.other (id INT PRIMARY KEY) DATA DIRECTORY='$volume'; RENAME TABLE t.other TO staging.dropped; DROP TABLE staging.dropped"
must needs_sst mariabackup
expect_same "the donor names its link" staging.dropped "$(refused_tables)"
must said 2 'Delete the .isl files of those tables'
must on 1 rm /var/lib/mysql/staging/dropped.isl
# The mariabackup of 11.8 puts files in its own way while the redo log has the rebuilds.
must server_down 1 && must server_up 1
must needs_sst mariabackup
expect_same "after all advice the SST brings all rows" "3 7" "$(rows_of 2)"

say "  only links without a table are left"
must query 1 "RENAME TABLE t.far TO staging.last; CREATE TABLE t.far (id INT PRIMARY KEY) SELECT id FROM staging.last;
    DROP TABLE staging.last, t.placed, t.parts; CREATE TABLE t.parts (id INT PRIMARY KEY) SELECT 7 AS id"
must on 1 test -e /var/lib/mysql/staging/last.isl
must on 2 sh -c "printf '[sst]\nssl-mode=DISABLED\n' >/etc/mysql/mariadb.conf.d/55-sst.cnf"
must needs_sst rsync
expect_same "rsync copies the tables" "3 7" "$(rows_of 2)"
