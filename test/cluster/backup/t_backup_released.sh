# Backups of release 0.2.0 restore. That release could skip the redo log of compressed tables, or make a partial copy: such a backup
# gets a warning.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
profile_without encryption "0.2.0 cannot back up encrypted tables"
profile_without mariabackup "0.2.0 sends that password with another name"
profile_without compression "the first backup must be sound"
test_begin
NODE_CNF="plugin-load=provider_lz4
innodb-compression-algorithm=lz4"
must cluster_of_old_tools 983d4120
lists() { exits_with "$1" on 1 backup list "$LS_WORK/archive" --json && ctl_json "[b['suspect'] for b in j['backups']] == $2"; }
updated_rows() { sql 2 "SELECT SUM(n) FROM t.packed"; }

must sql 1 "CREATE DATABASE t; CREATE DATABASE old"
CTL=$released must backs_up 0 1
sound=$(newest_backup)
must packed_table 1 "--wsrep-provider=$LS_WORK/983d4120.so"
CTL=$released must backs_up 0 1
harmed=$(newest_backup)
must archive_all 1
expect "backup list tells the harmed backup from the sound one" lists 1 "[False, True]"
expect "and names the file" ctl_said "may have lost commits.*packed.ibd"
expect "its restore is a problem" restores_to 1 2 --to latest --backup "${harmed##*/}"
expect "with a warning" ctl_said "may have lost commits.*packed.ibd"
must node_start 2 --wsrep-new-cluster
expect_different "which is true" 2000 "$(updated_rows)"
expect "by itself a restore takes the sound one" restores_to 0 2 --to latest
must node_start 2 --wsrep-new-cluster
expect_same "with the commit" 2000 "$(updated_rows)"
node_kill 2

printf '%s\n' '[mariabackup]' databases-exclude=old >>"$(node_dir 1)/my.cnf"
CTL=$released must backs_up 0 1
rm "$sound/mariabackup.txt"
must node_stop 1
must node_start 1
must backs_up 0 1
must archive_all 1
expect "a partial backup is suspect, and one without its output; a new backup ends the problem" lists 0 "[True, True, True, False]"
expect "the partial one is called so" ctl_said "it is a partial copy"
