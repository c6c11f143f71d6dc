# A restored node has no GTID of another domain than its cluster's. A joiner would lack it, and a replica that moves from there to the
# first node would stop with error 1236.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
. "$(dirname "$0")/lib/binlog.sh"
test_begin
NODE_CNF=$BINLOG_CNF
must cluster_of_old_tools 9404e66b
must keys_table 1 t.k

# has_only_domain DOMAIN: the restored node, after a start and a commit.
has_only_domain() {
    local state
    node_start 2 --wsrep-new-cluster && state=$(sql 2 "CREATE DATABASE later; SELECT @@gtid_binlog_pos") || return 1
    [[ $state =~ ^$1-1-[0-9]+$ ]] || { say "    its GTIDs are $state" && return 1; }
}

CTL=$released must backs_up 0 1
must restores_to 0 2 --to latest
expect "a backup of 0.3.0 gets the domain of the option file" has_only_domain 7

must node_stop 1
must node_start 1
must backs_up 0 1
NODE_CNF=${BINLOG_CNF/domain-id=7/domain-id=8} must restores_to 0 2 --to latest
expect "that domain counts more than the backup's" has_only_domain 8

new_machine 2
grep -v '^wsrep.gtid' "$(node_dir 2)/my.cnf" >"$LS_WORK/plain.cnf"
PATH=$(server_path) must exits_with 0 "${CTL:-$(ctl_program)}" --defaults-file="$LS_WORK/plain.cnf" restore "$LS_WORK/archive" \
    --datadir "$(node_dir 2)/data" --to latest --yes
expect "the backup's counts if GTIDs are set up only after the restore" has_only_domain 7
