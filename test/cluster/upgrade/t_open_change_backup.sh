# shellcheck shell=bash
# A node of this release that is started from a backup from the middle of a change of release 0.8.0 (rule 39) is never Synced with that
# database, however late the other nodes tell it of the change.
# shellcheck source=test/cluster/lib/upgrades.sh
. "$(dirname "$0")/lib/upgrades.sh"
# shellcheck source=test/cluster/lib/alter.sh
. "$(dirname "$0")/lib/alter.sh"
need mariabackup
test_begin
use_release "$PREVIOUS"
ctl_program() { echo "$released/lockstepctl"; }
NODES=2
for i in 1 2; do must node_prepare "$i"; done
must node_start 1 "$old" --wsrep-new-cluster
must rows_table a 10
data=$(node_dir 2)/data

restore_backup() {
    rm -rf "$data" && node_backup 1 "$data" --galera-info &&
        IFS=': ' read -r uuid seqno _ < <(cat "$data"/*_galera_info) &&
        printf '# GALERA saved state\nversion: 2.1\nuuid:    %s\nseqno:   %s\nsafe_to_bootstrap: 0\n' "$uuid" "$seqno" >"$data/grastate.dat" &&
        server_owns "$data"
}
waits_or_is_synced() { log_adds 2 "no other node can confirm|Shifting JOINED -> SYNCED"; }
was_never_synced() { ! log_says 2 "Shifting JOINED -> SYNCED"; }

must alter_until "ddl.change.*start," 1 1 t.a "MODIFY n VARCHAR(20)" --connect-timeout=600s
must sql 1 "CREATE TABLE t.later (id INT PRIMARY KEY); INSERT INTO t.later SELECT seq FROM t.seq_1_to_9"
must restore_backup
must sql 1 "SET GLOBAL wsrep_provider_options = 'pc.weight=2'"
session_open pause 1
must session pause "FLUSH TABLES WITH READ LOCK" # it applies no view, and so does not repeat the record

log_mark 2
must node_launch 2
must wait_until 120 waits_or_is_synced
expect "it is not Synced while no node answers" was_never_synced
expect "and takes no write" refused 1047 2 "UPDATE t.a SET n = 0"
expect "a restart would know of the doubt" grep -q '^ddl:' "$data/grastate.dat"
expect "it has come by IST" came_back_by_ist 2

must session pause "UNLOCK TABLES"
expect "it learns of the change, and leaves" wait_until 60 log_adds 2 "has a schema change open"
must alter_signal CONT
expect "the other node makes the change" alter_ends 0
expect "without having been Synced" was_never_synced
node_kill 2
must node_start 2
expect "an SST gives it the new table" defined 2 t.a 'n. varchar'
