# What other members say of themselves ends up in command lines of the server: the name and the address of each
# in the one of wsrep_notify_cmd, the request for a state transfer in the donor's script and what that runs.
# Words that mean something else there do not get so far, and keep nobody from being told. (The latest versions of
# the server look at them, too.)
. "$(dirname "$0")/lib.sh"
test_begin
. ./certs.sh
must authority ca
must certificate node ca "$yesterday" "$next_month"
must certs_done
data=$LS_WORK/n1/data
cat >"$LS_WORK/notify" <<SH
#!/bin/sh
echo "\$*" >>"$LS_WORK/notified"
SH
: >"$LS_WORK/notified"
must chmod 755 "$LS_WORK/notify"
must chmod 666 "$LS_WORK/notified"
NODE_CNF="wsrep-notify-cmd=$LS_WORK/notify
[sst]
encrypt=3
tkey=$CERTS/node.key
tcert=$CERTS/node.pem
tca=$CERTS/ca.pem"
must cluster_start 1
must arbitrator_prepare 2

# guest NAME REQUEST [DONORS]: a member for as long as a donor needs for an answer; its status is that.
guest() {
    (as_server timeout 60 "$LS_WORK/arbitrator" -a "$(arbitrator_address 2)" -g "$CLUSTER" -w "$(arbitrator_state 2)" -n "$1" \
        -o "gmcast.listen_addr=tcp://127.0.0.1:$(node_group_port 2)" --sst "$2" --donor "${3:-}" 9>&- >>"$(node_log 2)" 2>&1)
}
expect "a guest who wants nothing is welcome" guest 'x;touch named;' trivial $'node1,\nhis own line in your log'
expect "and told of" wait_until 10 grep -q "members .*,.*x.touch.named./" "$LS_WORK/notified"
expect "his name is no command" [ ! -e "$data/named" ]
expect "nor are his words a line in the log" eval '! log_says 1 "^his own line"'

# The name that the donor is to look for in a certificate goes to socat, where this is a second address: a file.
at=127.0.0.1:$(node_sst_port 2)/xtrabackup_sst//1
expect "a request that names a file is refused" eval "! guest backup 'mariabackup:x!!$data/written,creat:secret@$at'"
expect "and writes none" [ ! -e "$data/written" ]
expect "which the donor's log has" log_says 1 "Refusing an SST request: its method or address has characters that are unsafe"

# Bytes that are no text are a name like another one.
expect "a guest whose name is no text is welcome, too" guest $'\xff\xfe\xc3(' trivial
expect "and told of" wait_until 10 grep -q "members .*,.*/____/" "$LS_WORK/notified"
expect "the member stays one" node_is_synced 1
expect "and takes writes" sql 1 "CREATE DATABASE t"
