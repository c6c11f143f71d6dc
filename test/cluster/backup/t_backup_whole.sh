# A backup has every commit of compressed and encrypted tables, whatever [mariabackup] says. Neither a backup that skips redo nor a
# restore that cannot read a table exits with 0.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
test_begin
keys=$LS_WORK/table-keys
printf '%s\n' "1;$(openssl rand -hex 32)" "2;$(openssl rand -hex 32)" >"$keys"
NODE_CNF="plugin-load=provider_lz4;file_key_management
innodb-compression-algorithm=lz4
file-key-management-filename=$keys"
node_options log.encrypt=no
must cluster_start 1
must sql 1 "CREATE DATABASE t; CREATE DATABASE old; CREATE TABLE old.a (id INT PRIMARY KEY); INSERT INTO old.a VALUES (7)"
must packed_table 1

# The real mariabackup, on a machine where its prepare step does not load the plugin.
mkdir "$LS_WORK/bin"
cat >"$LS_WORK/bin/mariabackup" <<SCRIPT
#!/bin/sh
case "\$*" in *--prepare*) sed -i 's/provider_lz4=provider_lz4;*//' "$LS_WORK"/archive/backups/*/data/backup-my.cnf ;; esac
exec $(command -v mariabackup) "\$@"
SCRIPT
chmod 755 "$LS_WORK/bin/mariabackup"
# shellcheck disable=SC2031 # only for this command
PATH=$LS_WORK/bin:$PATH expect "a backup whose redo log is skipped fails" backs_up 3 1
expect "and says why" ctl_said "has not applied all of the redo log"
expect_silent "it is not kept" newest_backup

# Release 10.11.6 prints no position while the copy has a file with one.
cat >"$LS_WORK/bin/mariabackup" <<SCRIPT
#!/bin/bash
set -o pipefail
[[ \$* = *--prepare* ]] && ls "$LS_WORK"/archive/backups/*/data/*backup_galera_info || exec $(command -v mariabackup) "\$@"
$(command -v mariabackup) "\$@" 2>&1 | grep -v 'Recovered WSREP position'
SCRIPT
# shellcheck disable=SC2031 # only for this command
PATH=$LS_WORK/bin:$PATH expect "an older mariabackup gives the position too" backs_up 0 1

must sql 1 "CREATE TABLE t.secret (id INT PRIMARY KEY) ENCRYPTED=YES ENCRYPTION_KEY_ID=2; INSERT INTO t.secret VALUES (5)"
printf '%s\n' '[mariabackup]' user=another password=of-another databases-exclude=old stream=xbstream use_memory=48M >>"$(node_dir 1)/my.cnf"
must backs_up 0 1
expect "an option that would omit data is named" ctl_said "databases-exclude"
expect "one that tunes is used" grep -q "Using 50331648 bytes" "$(newest_backup)/mariabackup.txt"
must restores_to 0 2 --to latest
expect "the compressed table stays small" test "$(du -k "$(node_dir 2)/data/t/packed.ibd" | cut -f 1)" -lt 4000
must node_start 2 --wsrep-new-cluster
expect_same "the restore has all rows" "2000 5 7" "$(sql 2 "SELECT SUM(n) FROM t.packed; SELECT * FROM t.secret; SELECT * FROM old.a" | xargs)"

sed -i '/^2;/d' "$keys"
expect "a restore without a table's key is a problem" restores_to 1 2 --to latest --json
expect "which names the table" ctl_json "j['unreadable'] == ['t.secret']"
