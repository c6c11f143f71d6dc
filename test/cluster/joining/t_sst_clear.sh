# shellcheck shell=bash
# With TLS between the nodes, no SST travels in clear text unless sst.transport=script permits it. Port 4444 is closed
# between the nodes, so an SST that arrives has used the replication port. Also: key files that are named pipes.
. "$(dirname "$0")/lib/doctor.sh"
profile_without tls "it needs SST scripts that find no certificate of the server"
test_begin
. "$(dirname "$0")/lib/sst.sh"
must with_plugin
must tls_nodes 2
must node_start 1 --wsrep-new-cluster
must fill_table 1 1
key=("tkey=$CERTS/node.key" "tcert=$CERTS/node.pem")

# sst_group LINE...: the [sst] group of both nodes, which the scripts read at each SST. Node 2 is empty afterwards.
sst_group() {
    local i
    must node_stop 2
    log_forget 2
    must node_wipe 2
    for i in 1 2; do
        node_configure $i
        sed -i '/^\[sst\]/,$d' "$(node_dir $i)/my.cnf"
        printf '%s\n' "[sst]" "$@" >>"$(node_dir $i)/my.cnf"
    done
    must wait_until 60 cluster_has_size 1 1
    must wait_until 60 node_is_synced 1
    log_mark 1
}
by_tunnel() { node_wait 2 120 && log_says 2 "SST from node1: .* compressed to" && tables_equal "1 2" t.big; }
# doctor_on_1 [NAME=VALUE...]
doctor_on_1() {
    exits_with 1 in_space 1 env "$@" "$(ctl_program)" --defaults-file="$(node_dir 1)/my.cnf" --user app --socket "$(node_dir 1)/sock" doctor --json
}

sst_group transferfmt=nc encrypt=3 "${key[@]}"
node_launch 2 --wsrep-sst-method=mariabackup
expect "mariabackup over nc, which ignores encrypt=3, uses the tunnel" by_tunnel

sst_group "tkey=$CERTS/node.key"
node_launch 2
expect "so does rsync with a key but no certificate" by_tunnel

sst_group ssl-mode=REQUIRED ssl-{server,client}-key="$CERTS/node.key" ssl-{server,client}-cert="$CERTS/node.pem"
node_launch 2 --wsrep-sst-method=mariabackup
expect "and mariabackup with files for each role, which older scripts ignore" by_tunnel

sst_group "${key[@]}"
expect "doctor runs without stunnel" doctor_on_1 STUNNEL_BIN=
expect "and predicts that the script fails" finding sst-encryption warning node1 "stunnel is not installed"
sst_group ssl-mode=REQUIRED
must sql 1 "SET GLOBAL wsrep_sst_method = mariabackup"
expect "doctor runs without a key" doctor_on_1
expect "and predicts that too" finding sst-encryption warning node1 "no key and certificate"

NODE_CNF+=$'\nwsrep-sst-auth=app:'${MYSQL_PWD:-}
sst_group
dump=(--wsrep-sst-method=mysqldump "--wsrep-sst-receive-address=$(node_host 2):3306")
node_launch 2 "${dump[@]}"
expect "a donor refuses mysqldump" wait_until 60 log_adds 1 "Refusing an SST by mysqldump.*sst.transport=script"
expect "the joiner exits" ends_within 60 2
expect "no script has run" eval "! log_adds 1 wsrep_sst_mysqldump"
must sql 1 "SET GLOBAL wsrep_sst_method = mysqldump"
expect "doctor runs with that method" doctor_on_1
expect "and warns of it" finding sst-encryption warning node1 "A donor refuses it"

must mkfifo -m 600 "$LS_WORK/pipe"
server_owns "$LS_WORK/pipe"
fails_at_once() { exits_with 1 timeout 60 mariadb --no-defaults -u root -S "$(node_dir 1)/sock" -e "$1" && log_adds 1 "$2.*named pipe"; }
expect "log.key_file refuses a named pipe" fails_at_once "SET GLOBAL wsrep_provider_options='log.key_file=$LS_WORK/pipe'" log.key_file
must mv "$CERTS/node.key" "$CERTS/kept.key"
must mv "$LS_WORK/pipe" "$CERTS/node.key"
expect "so does a reload of the TLS files" fails_at_once "SET GLOBAL wsrep_provider_options='socket.ssl_reload=1'" socket.ssl
must mv "$CERTS/kept.key" "$CERTS/node.key"

must node_stop 1
NODE_OPTIONS+=";sst.transport=script"
log_forget 2
must node_wipe 2
must node_configure 1
must node_start 1 --wsrep-new-cluster
node_launch 2 "${dump[@]}"
expect "sst.transport=script permits mysqldump" node_wait 2 120
expect "with the same rows" tables_equal "1 2" t.big
