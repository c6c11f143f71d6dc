# docs/operating/security.md, on a running cluster without TLS. db1 is the admin machine too.
TLS_FILE=/etc/mysql/mariadb.conf.d/61-lockstep.cnf

# install_files I FOLDER: as "Create certificates" says.
install_files() {
    shell 1 "ssh db$1 mkdir -p files && scp $2/db$1/* db$1:files"
    EDIT='s/^/cd files; /' borrow operating/security.md "Create certificates" "$1" "install -D"
}

section operating/security.md "Create certificates"
step 1 "lockstepctl tls init"
USED+=("install -D")
for i in 1 2 3; do
    install_files $i lockstep-tls
    step $i "tls status --dir"
    prints ok
done

section operating/security.md "Turn TLS on"
for i in 1 2 3; do append $i $TLS_FILE socket.ssl_key; done
rolling_restart 1 2 3
shell "1 2 3" "sed -i 's/;socket.dynamic=yes//' $TLS_FILE"
rolling_restart 1 2 3
step 2 "lockstepctl tls status"
LC_ALL=C sort -o "$LS_WORK/output" "$LS_WORK/output" # the nodes come in the order of the membership
prints "DAYS LEFT"

section reference/security.md "Renew your own certificates"
EDIT='s/--renew/& --days 500/' step 1 "tls issue --renew"
for i in 1 2 3; do
    install_files $i lockstep-tls
    step $i "FLUSH SSL"
    step $i "lockstepctl tls status"
    says "^db$i +on +(499|500) +ok"
done

section reference/security.md "Replace your own CA"
step 1 "--dir new-tls"
shell 1 "for i in 1 2 3; do mkdir -p both/db\$i next/db\$i; cp lockstep-tls/db\$i/* both/db\$i; cp new-tls/db\$i/* next/db\$i
    cp both.pem both/db\$i/ca.pem; cp both.pem next/db\$i/ca.pem; done"
for folder in both next new-tls; do
    for i in 1 2 3; do
        install_files $i $folder
        step $i "FLUSH SSL"
    done
done
step 1 "lockstepctl tls status"
rolling_restart 3 # which opens new connections

section operating/security.md "Encrypt the write-set log"
step 2 "umask 077"
step 2 "set log.key_file"
expect "the log is encrypted" until_true status_is 2 lockstep_log_encrypted ON

section operating/security.md "Rotate the key"
step 2 'echo "2;'
step 2 log.key_reload=1
must ask 2 "INSERT INTO shop.item VALUES (2)"
expect "the log leaves the old key" until_true eval "ask 2 \"SHOW STATUS LIKE 'lockstep_log_keys'\" | grep -w 2 | grep -qvw 1"
expect "the cluster replicates" has_items 3 1,2
