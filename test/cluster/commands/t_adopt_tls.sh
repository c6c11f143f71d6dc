# lockstepctl adopt, started on three nodes at once and then on the arbitrator, takes a cluster from a CA of its own and an SST
# script with TLS and compression to what init gives, while writes go on. The former CA admits no one afterwards.
# With SHARED=1 all members have one self-signed certificate, as in Galera's manual.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/hosts.sh"
. "$(dirname "$0")/lib/setup.sh"
. "$(dirname "$0")/commands/adopt.sh"
test_begin
need openssl gzip
must hosts_make 5
must gcc -shared -fPIC -o "$LS_WORK/db4/home/kill_at.so" "$LS_ROOT/test/cluster/shims/kill_at.c"
new_certificate() { openssl req -x509 -newkey rsa:2048 -nodes -days 365 "$@" 2>/dev/null; }
must new_certificate -subj /CN=former-ca -keyout "$LS_WORK/ca.key" -out "$LS_WORK/ca.pem"
options="socket.ssl_key=/etc/former/key.pem;socket.ssl_cert=/etc/former/cert.pem"
[ -n "${SHARED:-}" ] || options+=";socket.ssl_ca=/etc/former/ca.pem"
for i in 1 2 3 4 5; do
    dir=$LS_WORK/db$i/home/former
    must mkdir "$dir"
    must cp "$LS_WORK/ca.pem" "$dir"
    if [ -n "${SHARED:-}" ]; then
        must cp "$LS_WORK/ca.key" "$dir/key.pem"
        must cp "$LS_WORK/ca.pem" "$dir/cert.pem"
    else
        must new_certificate -subj /CN=db$i -keyout "$dir/key.pem" -out "$dir/cert.pem" -CA "$LS_WORK/ca.pem" -CAkey "$LS_WORK/ca.key" \
            -addext basicConstraints=CA:FALSE
    fi
    must openssl pkey -in "$dir/key.pem" -aes256 -passout pass:secret -out "$dir/locked.pem"
    must on $i sh -c 'echo secret >/root/former/password && cp -r /root/former /etc && chown -R mysql /etc/former'
done
script=("[sst]" encrypt=3 tkey=/etc/former/key.pem tcert=/etc/former/cert.pem compressor=gzip "decompressor='gzip -d'")
server=(wsrep_sst_method=mariabackup wsrep_sst_auth=mysql: bind_address=0.0.0.0)
must by_hand 1 "$OWN_FILE" production "$options" "${server[@]}" plugin_load_add=lockstep_status "${script[@]}"
must by_hand 2 /etc/mysql/mariadb.conf.d/galera.cnf production "$options" "${server[@]}" "${script[@]}"
must by_hand 3 "$OWN_FILE" production "${options/key.pem/locked.pem};socket.ssl_password_file=/etc/former/password" "${server[@]}" "${script[@]}"
must on 4 sh -c "cat >/etc/default/garb" <<SH
GALERA_NODES="${LS_HOST[1]} ${LS_HOST[2]} ${LS_HOST[3]}"
GALERA_GROUP=production
GALERA_OPTIONS="$options"
WORK_DIR=/var/lib/garb
SH
must node_up 1 --wsrep-new-cluster
server_up 2 &
must node_up 3
must wait $!
must arbitrator_up 4
must wait_until 60 has_members 1 4
ssts=$(sst_count)

must server_down 3
expect "a missing node would be locked out" refuses 4 1 "A missing node" adopt
must node_up 3
for i in 1 2 3; do must host_load_start $i; done

say "  all nodes at once"
for i in 1 2 3; do
    on $i lockstepctl adopt >"$LS_WORK/adopt.$i" 2>&1 </dev/null &
    adopting[i]=$!
done
for i in 1 2 3; do expect "db$i is adopted" eval "wait ${adopting[i]} || { cat $LS_WORK/adopt.$i; false; }"; done
[ "$LS_FAULTS" = 0 ] || exit 1
expect_silent "no client has got an error" cat "$LS_WORK"/errors.?
expect "a file that sorts later is followed, not edited" on 2 sh -c \
    'test -e /etc/mysql/mariadb.conf.d/zz-lockstep-node.cnf && ! grep lockstepctl /etc/mysql/mariadb.conf.d/galera.cnf'
expect "no node is invited while the arbitrator has the former CA" refuses 4 1 "Run 'lockstepctl adopt' on garb" invite

say "  the arbitrator"
for step in 'rename /etc/default/garb$' 'spawn .*garb-systemd' 'rename .*/ca/ca.pem'; do
    expect "killed at: $step" killed_at 4 "$step" adopt
done
expect "the repeated command finishes" undisturbed 1 undisturbed 2 undisturbed 3 runs 0 4 adopt
expect "  and says so" ctl_said "All members are adopted"
is_first_class 1 2 3
for i in 1 2 3; do on $i cat /etc/lockstep/ca/ca.pem; done | put 5 /etc/former/ca.pem
expect "the former CA admits no one, not even a guest that trusts the members" \
    is_refused 5 "$options;socket.ssl_ca=/etc/former/ca.pem" "revoked|refuses this node's certificate"
expect_same "no node has needed an SST" "$ssts" "$(sst_count)"

say "  without the former files"
for i in 1 2 3 4 5; do must on $i rm -r /etc/former; done
expect "the node whose key had a password restarts" runs 0 3 restart
expect "an invited node gets its SST, without the script's TLS and compression" runs 0 5 join "$(invitation 2)"
expect "and reaches all members" eventually runs 0 5 status
for i in 1 2 3; do must host_load_stop $i; done
expect_silent "still no client has got an error" cat "$LS_WORK"/errors.?
for i in 1 2 3 5; do expect "db$i has every acknowledged row" host_has_load $i 1 2 3; done
