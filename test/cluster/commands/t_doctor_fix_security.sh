# shellcheck shell=bash disable=SC2016 # backticks are in the fixes
# Follows doctor's fixes for TLS and encryption: each finding goes, an SST works, and the nodes are equal afterwards.
# shellcheck source=test/cluster/lib/doctor.sh
. "$(dirname "$0")/lib/doctor.sh"
for ingredient in tls log_key encryption; do profile_without $ingredient "the test sets it up by doctor's advice"; done
test_begin
node_options log.encrypt=no
must with_plugin
must cp /usr/lib/mysql/plugin/file_key_management.so "$LS_WORK/plugins/"
(umask 077 && echo "1;$(openssl rand -hex 32)" >"$LS_WORK/doctor.keys")
server_owns "$LS_WORK/doctor.keys"
SST=mariabackup
must cluster_prepare 2
for i in 1 2; do configure $i plugin-load-add=file_key_management "file-key-management-filename=$LS_WORK/doctor.keys" encrypt-binlog; done
must cluster_launch
must keys_table 1 t.k
consult() { examine_files 1; }
tls() { exits_with 0 "$(ctl_program)" --no-defaults tls "$@" --dir "$LS_WORK/ca" && server_owns "$LS_WORK/ca"; }
rolling_restart() { restart_node 2 && restart_node 1; }
# sst_group LINE...: replaces the [sst] group of both nodes.
sst_group() {
    local i
    for i in 1 2; do
        sed -i -E '/^(ssl-mode|encrypt|tkey|tcert|tca|ssl-server-[a-z]*)=/d' "$(node_dir $i)/my.cnf"
        printf '%s\n' "[sst]" "$@" >>"$(node_dir $i)/my.cnf"
    done
}
sst_works() { node_stop 2 && rm "$(node_dir 2)"/data/{grastate.dat,lockstep-*} "$(node_dir 2)/started" && log_mark 2 && node_start 2 &&
    log_adds 2 "SST received" && node_wait 1 && stay_equal 1 2; }
set_method() { sql 1 "SET GLOBAL wsrep_sst_method=$1"; }

advised tls "does not use TLS" "Set socket.ssl_key, socket.ssl_cert, socket.ssl_ca and socket.dynamic=yes on all members, in a rolling restart"
advised log-encryption "" "Set log.key_file"
must tls init --days 20 all=127.0.0.1
files=$LS_WORK/ca/all
for i in 1 2; do
    add_options $i "socket.ssl_key=$files/key.pem;socket.ssl_cert=$files/cert.pem;socket.ssl_ca=$files/ca.pem;socket.dynamic=yes"
    remove_option $i log.encrypt
    add_options $i "log.key_file=$LS_WORK/doctor.keys;sst.transport=script"
done
must rolling_restart
cured
advised certificate "" '(`lockstepctl tls issue --renew`), install it, and run FLUSH SSL'
must tls issue --renew all
for i in 1 2; do must sql $i "FLUSH SSL"; done
cured

key=("tkey=$files/key.pem" "tcert=$files/cert.pem")
follow sst-encryption "sends all data" "configure TLS in [sst]" sst_group encrypt=3 "${key[@]}"
must set_method mysqldump
follow sst-encryption mysqldump "Use wsrep_sst_method=mariabackup" set_method mariabackup
sst_group ssl-mode=REQUIRED
follow sst-encryption "no key" "Set tkey and tcert in [sst]" sst_group ssl-mode=REQUIRED "${key[@]}"
expect "an SST works with the script's TLS" sst_works
sst_group ssl-mode=DISABLED
advised sst-encryption "" "Remove sst.transport=script"
advised tls "" "remove socket.dynamic and restart"
for i in 1 2; do remove_option $i sst.transport && remove_option $i socket.dynamic; done
must rolling_restart
cured
must set_method mysqldump
follow sst-encryption "A donor refuses" "Use wsrep_sst_method=mariabackup" set_method mariabackup
sst_group ssl-mode=REQUIRED
follow sst-encryption "no key" "Set ssl-mode=DISABLED and no encrypt in [sst], on all nodes" sst_group ssl-mode=DISABLED
expect "an SST works over the replication port" sst_works
