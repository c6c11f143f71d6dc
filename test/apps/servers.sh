# shellcheck shell=bash
# Starts the servers of test/apps on the hosts of test/cluster/lib/hosts.sh: a cluster on db1 to db3 as `init` and `join` make it, a
# single server on db4, and HAProxy with the example's file on db5, where the applications run too.

# shellcheck disable=SC2034 # for spaces_make
LS_NET=10.0.0 # as in the example
SINGLE=4
CLIENTS=5
PASSWORD=apps-secret
ARCHIVE=file:///srv/archive
SQL_ERRORS=var/log/sql/errors
CLOSED_WHILE_IDLE=' ERROR 1158: .* : (null)$' # no statement has failed, and a switchover closes connections

# The plugin sql_errlog also shows the errors that an application swallows.
hosts_up() {
    local i node
    # Node.js may be in a folder of which each host has its own, such as /root or /var/tmp.
    ! node=$(node --print process.execPath 2>/dev/null) || ln -s "${node%/bin/*}" "$LS_WORK/mnt" || return 1
    mkdir "$LS_WORK/srv" && hosts_make "$CLIENTS" || return 1
    for i in 1 2 3 $SINGLE; do
        install -d -o mysql "$LS_WORK/db$i/${SQL_ERRORS%/*}" &&
            on "$i" sh -c 'cat >/etc/mysql/mariadb.conf.d/70-sql-errors.cnf' <<CNF || return 1
[mysqld]
plugin_load_add = sql_errlog
loose_sql_error_log_filename = /$SQL_ERRORS
loose_sql_error_log_size_limit = 1G
CNF
    done
}

add_account() { query "$1" "CREATE USER app IDENTIFIED BY '$PASSWORD'; GRANT ALL ON *.* TO app WITH GRANT OPTION"; }

single_up() { server_up $SINGLE --bind-address=0.0.0.0 && add_account $SINGLE; }

proxied_node() { on $CLIENTS mariadb --no-defaults -h 127.0.0.1 -u app -p"$PASSWORD" -Ne "SELECT @@wsrep_node_name" 2>/dev/null; }
# proxy_leads_to WRITER: with --spread, HAProxy uses every member instead.
proxy_leads_to() {
    # shellcheck disable=SC2154 # set by run
    if [ -z "$is_spread" ]; then
        [ "$(proxied_node)" = "$1" ]
    else
        [ "$(haproxy_servers $CLIENTS | grep -c ',UP,')" = "$(status_of 2 wsrep_cluster_size)" ] && is_value "$(proxied_node)"
    fi
}
proxy_has_left() {
    local writer
    writer=$(status_of 2 lockstep_writer_name) && [ -n "$writer" ] && [ "$writer" != "$1" ] && proxy_leads_to "$writer"
}

# cluster_up: with the defaults of `init`. Db1 is the writer. It also takes a backup, and archives all that follows.
cluster_up() {
    local example=writer-follows
    server_up 1 && add_account 1 && runs 0 1 init apps || return 1
    runs 0 2 join --yes "$(invitation 1)" && runs 0 3 join --yes "$(invitation 1)" && runs 0 3 backup "$ARCHIVE" || return 1
    [ -z "$is_spread" ] || example=all-writers
    archiver_up && runs 0 1 switchover db1 && haproxy_example $example $CLIENTS && wait_until 30 proxy_leads_to db1 || return 1
    SSTS=$(count_ssts)
}

# shellcheck disable=SC2016 # expanded on the host
archiver_up() { on 3 setsid -f sh -c 'exec lockstepctl archive "$0" >>/var/log/archiver.log 2>&1' "$ARCHIVE"; }

# failover COMMAND...: cuts the writer's power, runs the command when another node has taken over, and starts that host again.
# On the single server it only runs the command.
failover() {
    local code=0
    # shellcheck disable=SC2154 # set by the caller
    if [ "$side" = single ]; then
        "$@"
        return
    fi
    machine_kill 1 || return 1
    wait_until 60 proxy_has_left db1 && "$@" || code=1
    host_boot 1 && server_up 1 && runs 0 2 switchover db1 && wait_until 30 proxy_leads_to db1 || return 1
    return $code
}

# writer_moves_to NAME: a switchover. On the single server it does nothing.
writer_moves_to() { [ "$side" = single ] || { runs 0 1 switchover "$1" && wait_until 30 proxy_leads_to "$1"; }; }

hosts_of() { if [ "$1" = single ]; then echo $SINGLE; else echo 1 2 3; fi; }
errors_forget() { local i; for i in $(hosts_of "$1"); do truncate --size 0 "$LS_WORK/db$i/$SQL_ERRORS"; done; }
errors_of() { local i; for i in $(hosts_of "$1"); do cat "$LS_WORK/db$i/$SQL_ERRORS"; done; }

count_ssts() { cat "$LS_WORK"/db[123]/var/log/lockstep-mariadb.log | grep -c 'State transfer required'; }
# The suites send DDL that fails. Each such statement gets a vote, in which all nodes must have the same error.
split_votes() { grep -ohP 'vote on \K[-0-9a-f]+:\d+,\w+' "$@" | sort -u | cut -d , -f 1 | uniq -d; }
nodes_are_sound() {
    local logs=("$LS_WORK"/db[123]/var/log/lockstep-mariadb.log)
    ! grep -E 'got signal|Assertion' "${logs[@]}" && ! split_votes "${logs[@]}" | grep . &&
        values_are '=' "$SSTS" "$(count_ssts)" && values_are '=' 3 "$(status_of 2 wsrep_cluster_size)"
}

restore_is_equal() { runs 0 3 backup test "$ARCHIVE" && ctl_show; }
