# shellcheck shell=bash
# Three nodes behind HAProxy with the example's file, and work that takes as long on a node as the test wants.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
LS_OWN_PORTS=yes
LS_NET=10.0.0

# through PORT ARG...
through() {
    in_space 4 mariadb --no-defaults --user=app --host=127.0.0.1 --port="$1" --skip-ssl --connect-timeout=20 \
        --batch --skip-column-names "${@:2}"
}
uses() { [ "$(through 3306 -e "SELECT @@wsrep_node_name" 2>/dev/null)" = "node$1" ]; }
routes_only_to() { [ "$(haproxy_servers 4 | awk -F, '$1 == "writer" && $3 ~ /^UP/ { print $2 }')" = "db$1" ]; }
shows() { status "$1" "$2" | grep -qE "$3"; }

# hold NODE...: until `release`, they do not finish the first row of an UPDATE of t.big. No lock is involved.
hold() { local i; for i; do sql "$i" "SET GLOBAL max_error_count = 63" || return 1; done; }
release() { local i; for i; do sql "$i" "SET GLOBAL max_error_count = 64" || return 1; done; }

# Node1 is the writer.
proxied_cluster() {
    local i wait="WHILE NEW.i = 1 AND @@GLOBAL.max_error_count = 63 DO DO SLEEP(0.1); END WHILE"
    [ -n "${LS_PLUGIN:-}" ] || must with_plugin
    NODE_CNF+=$'\nslave_run_triggers_for_rbr=ENFORCE'
    must spaces_make 4
    must cluster_prepare 3
    must node_start 1 --wsrep-new-cluster
    must node_start 2
    must node_start 3
    must keys_table 1 t.k t.l
    must client 1 --delimiter=// -e "CREATE TABLE t.big (i INT PRIMARY KEY, n INT, c VARCHAR(200))//
        INSERT INTO t.big SELECT seq, 0, REPEAT('x', 200) FROM t.seq_1_to_1000//
        CREATE TRIGGER t.big BEFORE UPDATE ON t.big FOR EACH ROW $wait"
    must tables_equal "1 2 3" t.big
    for i in 1 2 3; do must health_start $i; done
    must haproxy_example writer-follows 4
    must make_writer 1
}

# make_writer NODE: and leaves the cluster without a preferred writer.
make_writer() {
    sql "$1" "SET GLOBAL wsrep_provider_options = 'cluster.writer=$(status "$1" wsrep_gcomm_uuid)'" &&
        wait_until 30 health_is "$1" /writer 200 &&
        sql "$1" "SET GLOBAL wsrep_provider_options = 'cluster.writer=any'" &&
        wait_until 30 routes_only_to "$1" && wait_until 30 uses "$1"
}

# writer_moves NODE: how many it has recorded.
writer_moves() { grep -c ' is the writer: ' "$(node_log "$1")"; }

# proxied_session NAME PORT: as session_open, through HAProxy. It does not reconnect.
proxied_session() { SESSION_CLIENT=proxied_client session_open "$1" "$2" && session "$1" "DO 1"; }
proxied_client() { through "$@" --skip-reconnect; }

# commits NODE COUNT: so many small transactions get through.
commits() { sql_within 20 "$1" "$(yes 'INSERT INTO t.k VALUES (UUID());' | head -n "$2")"; }
