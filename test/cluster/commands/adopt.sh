# shellcheck shell=bash
# For the tests of lockstepctl adopt: clusters that were set up by hand, on the hosts of hosts.sh. Source it after setup.sh.

# shellcheck disable=SC2034 # for the tests
OWN_FILE=/etc/mysql/mariadb.conf.d/60-own.cnf

put() { on "$1" sh -c "cat >>$2"; }

# by_hand I FILE CLUSTER OPTIONS [LINE...]: the settings of a node, as for Galera.
by_hand() {
    printf '%s\n' "[galera]" wsrep_on=ON wsrep_provider=/usr/lib/lockstep/liblockstep.so "wsrep_cluster_name=\"$3\"" \
        "wsrep_cluster_address=gcomm://${LS_HOST[1]},${LS_HOST[2]},${LS_HOST[3]}" "wsrep_node_address=${LS_HOST[$1]}" \
        "wsrep_provider_options=\"$4\"" binlog_format=ROW innodb_autoinc_lock_mode=2 "${@:5}" | put "$1" "$2"
}

is_synced() { [ "$(status_of "$1" wsrep_local_state_comment 2>/dev/null)" = Synced ]; }
has_members() { [ "$(status_of "$1" wsrep_cluster_size)" = "$2" ]; }
node_up() { server_up "$@" && wait_until 60 is_synced "$1"; }
sst_count() { cat "$LS_WORK"/db?/var/log/lockstep-mariadb.log | grep -c "SST received:"; }
option_of() { query "$1" "SELECT @@wsrep_provider_options" | grep -o "$2 = [^;]*" | cut -d ' ' -f 3; }

# arbitrator_up I: by the settings of its service.
arbitrator_up() { on "$1" setsid -f sh -c 'exec garb-systemd >>/var/log/lockstep-garb.log 2>&1'; }

# is_refused I OPTIONS: an arbitrator with these options, started on that host, does not become a member of db1's cluster.
is_refused() {
    on "$1" timeout 8 garbd -a "gcomm://${LS_HOST[1]},${LS_HOST[2]},${LS_HOST[3]}" -g "$(query 1 "SELECT @@wsrep_cluster_name")" \
        -n stranger -w /root/stranger -o "$2" >"$LS_WORK/stranger.log" 2>&1
    grep -qE "$3" "$LS_WORK/stranger.log" && ! grep -q "connection established" "$LS_WORK/stranger.log" && return 0
    tail -n 8 "$LS_WORK/stranger.log"
    return 1
}

# undisturbed I COMMAND...: during the command, the writer on host I gets no error and goes on.
undisturbed() {
    local before
    before=$(wc -l <"$LS_WORK/errors.$1")
    "${@:2}" && host_load_grows "$1" || return 1
    [ "$(wc -l <"$LS_WORK/errors.$1")" = "$before" ] || { tail -n +"$((before + 1))" "$LS_WORK/errors.$1" | head -n 5; false; }
}

# is_first_class I...: each has what init gives.
is_first_class() {
    local i
    for i in "$@"; do
        expect "db$i serves the page" in_space "$i" curl -sf -m 20 -o /dev/null "http://${LS_HOST[$i]}:9200/ui"
        expect "db$i has a CA of its own, and renews its certificate" runs 0 "$i" tls renew
        expect "db$i refuses plain connections" eventually eval "status_of $i lockstep_admits_plain | grep -qx OFF"
    done
    for i in status 'tls status' verify; do
        # shellcheck disable=SC2086 # a command of two words
        expect "$i needs no options" eventually runs 0 "$1" $i
    done
}
