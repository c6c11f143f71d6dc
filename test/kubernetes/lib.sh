# What the scenarios share. They run in the current namespace of the kubeconfig, with the release `db`.
GUIDE=$LS_ROOT/docs/operating/kubernetes.md
writer_pid=

# guide TEXT [SED-SCRIPT]: runs the one command of the guide that has this text.
guide() {
    local command
    command=$(sed -e ':a; /\\$/{N; s/\\\n *//; ba}' "$GUIDE" | grep -E '^    +(helm|kubectl|echo) ' | grep -F -- "$1" | sed "${2:-}")
    [[ -n $command && $command != *$'\n'* ]] || { warn "the guide has no single command with: $1" && return 1; }
    client bash -o pipefail -c "$command"
}
# yaml_of PAGE START: the example that begins with this text.
yaml_of() {
    awk -v start="$2" '/```/ { first = /yaml/; column = index($0, "`"); on = 0; next }
        first { on = index($1, start) == 1; first = 0 }
        on { print substr($0, column) }' "$1"
}
change() { helm upgrade db charts/lockstep --reset-then-reuse-values "$@"; }
upgrade() { change --wait --timeout 15m "$@"; }
controller_log() { kubectl logs deployment/db-controller; }

# daemon NAME COMMAND...: runs in the cluster's network until the scenario ends.
# shellcheck disable=SC2016 # for the inner shell
daemon() { client sh -c 'echo $$ >"$0.pid" && exec env "$@"' "$@" >"$KUBE/logs/$1" 2>&1 & }

# field JSONPATH ARGUMENT...
field() { kubectl get "${@:2}" --output "jsonpath=$1"; }
prints() { [ "$("${@:2}")" = "$1" ]; }
says() { grep -E -- "$1" <<<"$("${@:2}" 2>&1)" >/dev/null; }
in_pod() { kubectl exec "$1" -- "${@:2}"; }
address_of() { field '{.spec.clusterIP}' service "$1"; }
machine_of() { field '{.spec.nodeName}' pod "$1" | tr -dc 0-9; }
uids() { field '{..metadata.uid}' pod "$@"; }
images() { field '{.items[*].spec.containers[0].image}' pod "$@" | xargs -n 1 | uniq; }
secret() { field "{.data.$2}" secret "$1" | base64 -d; }
log_in_with() { password=$(secret "$1" root-password); }

# through SERVICE SQL [OPTION...]: as root.
through() {
    client "MYSQL_PWD=$password" mariadb --no-defaults --batch --skip-column-names --connect-timeout 5 --host "$(address_of "$1")" \
        --user root --execute "SET wsrep_sync_wait = 1; $2" "${@:3}"
}
the_writer() { through db 'SELECT @@wsrep_node_name'; }
members() { through db "SHOW STATUS LIKE 'lockstep_members'" | grep -oE 'db-[a-z0-9-]+' | sort | xargs; }

# is_healthy [NODES [RELEASE]]
is_healthy() {
    quietly kubectl wait --for "jsonpath={.status.readyReplicas}=${1:-3}" --timeout 10m "statefulset/${2:-db}" &&
        within 400 in_pod "${2:-db}-0" lockstepctl status && within 120 through "${2:-db}" 'DO 0'
}
are_equal() { quietly in_pod db-0 lockstepctl verify --max-pause 10s; }

# fresh_namespace STANDARD: in place of the last one.
fresh_namespace() {
    local name=test-$EPOCHSECONDS
    rm -f "$KUBE/usable"
    must quietly kubectl delete namespace --selector scenario --wait=false
    must quietly kubectl create namespace "$name"
    must quietly kubectl label namespace "$name" scenario=yes "pod-security.kubernetes.io/enforce=$1"
    must quietly kubectl config set-context --current --namespace "$name"
}

install_release() {
    fresh_namespace restricted
    must quietly guide auth.database=shop
    must quietly guide readyReplicas
    touch "$KUBE/usable"
}

# install_former COMMIT TAG: installs the chart of that commit with this image, and starts the writer.
install_former() {
    fresh_namespace restricted
    must mkdir -p "$2"
    git -c safe.directory="$LS_ROOT" -C "$LS_ROOT" archive "$1" charts/lockstep | tar -x -C "$2"
    must quietly helm install db "$2/charts/lockstep" --wait --timeout 15m --set "image=localhost/lockstep:$2,auth.database=shop,auth.user=shop"
    log_in_with db-auth
    must is_healthy
    writer_start
}

# Prints what an upgrade must keep.
identities() {
    field '{.items[*].metadata.uid} {..data} {..clusterIP}' secret/db-{auth,tls} pvc/data-db-{0..2} statefulset/db service/db{,-read,-0}
    through db "SHOW STATUS LIKE 'wsrep_cluster_state_uuid'"
}

# Takes the release that the last scenario has left, or installs one, and starts the writer.
use_release() {
    [ -e "$KUBE/usable" ] || install_release
    log_in_with db-auth
    must is_healthy
    writer_start
}

# ---- the writer ----

run_writer() { client "MYSQL_PWD=$password" /usr/bin/python3 "$LS_ROOT/test/kubernetes/writer.py" "$@"; }
writer_start() {
    must through db 'CREATE DATABASE IF NOT EXISTS witness; CREATE TABLE IF NOT EXISTS witness.acked (id BIGINT PRIMARY KEY)'
    touch acked acked.on
    run_writer record "$(address_of db)" acked 2>>writer.log &
    writer_pid=$!
    must writes_go_on
    mark
}
writer_stop() {
    rm -f acked.on
    [ -z "$writer_pid" ] || wait "$writer_pid"
    writer_pid=
}
has_more_rows() { [ "$(wc -l <acked)" -gt "$1" ]; }
writes_go_on() { within 400 has_more_rows $(($(wc -l <acked) + 3)); }
mark() { marked=$(wc -l <acked); }

# kept_writing MEMBERS: since the mark, the cluster had at least so many, and no outage. Prints the longest pause. The limit is far
# above a failover, so that a busy machine passes.
kept_writing() {
    writes_go_on && tail -n "+$marked" acked | awk -v least="$1" '
        NR > 1 && $2 - last > gap { gap = $2 - last }
        NR == 1 || $4 < size { size = $4 }
        { last = $2 }
        END { printf "    %d rows, longest pause %.1f s, at least %d members\n", NR, gap, size; exit gap > 20 || size < least }'
}

# has_all_rows SERVICE...
has_all_rows() {
    local service
    cut -d ' ' -f 1 acked | sort >expected
    for service; do
        through "$service" 'SELECT id FROM witness.acked' | sort >found
        comm -23 expected found >lost
        [[ -s expected && ! -s lost ]] || { say "    $service lacks $(wc -l <lost) rows" && return 1; }
    done
}
expect_no_loss() {
    expect "the writer goes on" writes_go_on
    expect "each node has all $(wc -l <acked) acknowledged rows" has_all_rows "$@"
}

scenario_end() {
    local pod file
    writer_stop
    for file in *.pid; do [ ! -s "$file" ] || kill "$(<"$file")"; done
    if [ "$LS_FAULTS" -gt 0 ]; then
        [ -z "${own:-}" ] || rm -f "$KUBE/usable" # a cluster that stays keeps the release, for a look at it
        kubectl get pods --output wide
        for pod in $(field '{.items[*].metadata.name}' pods); do kubectl logs --tail 8 "$pod" 2>&1 | sed "s/^/  $pod| /"; done
    fi
    rm -f acked writer.log ./*.pid
}
