# shellcheck shell=bash
# lockstepctl doctor, tls status and verify on a Galera cluster, with certificates from `tls init`.
PROVIDER=/usr/lib/galera/libgalera_smm.so
# shellcheck source=test/cluster/lib/doctor.sh
. "$(dirname "$0")/lib/doctor.sh"
test_begin
must "$(ctl_program)" --no-defaults tls init --dir "$LS_WORK/ca" --days 20 all >/dev/null
server_owns "$LS_WORK/ca"
NODE_OPTIONS="socket.ssl_key=$LS_WORK/ca/all/key.pem;socket.ssl_cert=$LS_WORK/ca/all/cert.pem;socket.ssl_ca=$LS_WORK/ca/all/ca.pem"
must cluster_start 2
must sql 1 "CREATE DATABASE d; CREATE TABLE d.t (a INT) SELECT 1 AS a"
must sql 2 "SET GLOBAL innodb_flush_log_at_trx_commit=1, wsrep_provider_options='evs.suspect_timeout=PT7S'"

expect "doctor runs" exits_with 1 "$(ctl_program)" --defaults-file="$(node_dir 1)/my.cnf" --user app \
    --socket "$(node_dir 1)/sock" doctor --json
expect "and knows the provider" ctl_json '[n["provider"] for n in j["nodes"]] == ["Galera"] * 2'
expect "Galera needs InnoDB to sync" finding durability error node1 "Galera syncs nothing"
expect "a table" finding primary-key warning "" "without a primary key"
expect "a difference" finding differences warning "" evs.suspect_timeout
expect "quorum" finding quorum warning "node1 node2" "2 members"
expect "only listed nodes can be missed" finding missing-nodes note "" "in wsrep_cluster_address, because Galera does not remember"
expect "the local certificate is read from its file" finding certificate warning node1 expires
expect "the other one cannot be" finding certificate note node2 "cannot be read"
expect "the SST is unencrypted" finding sst-encryption warning node1 "clear text"
expect "nothing of Lockstep's own is asked for" no_finding status-plugin double-sync causal-reads cluster-format tls

expect "tls status" ctl_exits 1 1 tls status
expect "sees TLS" ctl_said '^node1 +on +(19|20) '

as_printed durability "" 1
must ctl_exits 0 1 doctor --key-sql d.t
must cp "$LS_WORK/ctl.out" "$LS_WORK/key.sql"
follow primary-key "" --key-sql client 1 -e "source $LS_WORK/key.sql"
must sql 1 "CREATE TABLE d.h (a INT PRIMARY KEY, col TEXT UNIQUE); INSERT INTO d.h VALUES (1, 'x')"
follow hash-key "" "Make a prefix of the column unique" sql 1 "ALTER TABLE d.h DROP KEY col, ADD UNIQUE (col(100))"
must sql 1 "ALTER TABLE d.h DROP KEY col, ADD UNIQUE (col)"
digest="BINARY(32) AS (UNHEX(SHA2(col, 256))) STORED UNIQUE"
follow hash-key "" "$digest" sql 1 "ALTER TABLE d.h DROP KEY col, ADD digest $digest"
consult() { examine_files 1; }
advised sst-encryption "clear text" "Set ssl-mode=VERIFY_CA, tkey, tcert and tca in [sst]"
must sql 1 "SET GLOBAL wsrep_sst_method=mariabackup"
printf '%s\n' "[sst]" ssl-mode=VERIFY_CA "tkey=$LS_WORK/ca/all/key.pem" "tcert=$LS_WORK/ca/all/cert.pem" "tca=$LS_WORK/ca/all/ca.pem" \
    >>"$(node_dir 1)/my.cnf"
cured
advised certificate "cannot be read" "Run doctor on that node, through its socket"
consult() { examine 2 --node "$(node_dir 2)/sock"; }
cured

expect "verify" ctl_exits 0 1 verify
must sql 2 "SET wsrep_on=OFF; UPDATE d.t SET a = 2"
expect "finds a row" ctl_exits 1 1 verify
