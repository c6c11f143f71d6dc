# shellcheck shell=bash
# A cluster with TLS from what `lockstepctl tls` prints, as docs/operating/security.md describes it: the first start, a
# renewal, and the change to another CA.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
test_begin
must with_plugin
NODES=2
tls() { exits_with 0 "$(ctl_program)" --no-defaults tls "$@"; }

# install_as_told I CA-DIRECTORY: runs the install command of the last output in the node's directory.
install_as_told() {
    local command
    command=$(sed -n 's/^ *\(install -D .*\)/\1/p' "$LS_WORK/ctl.out")
    [ "$(id -u)" = 0 ] || command=${command/-o mysql /}
    [ -n "$command" ] && (cd "$2/node$1" && eval "$command")
}

must tls init --dir "$LS_WORK/ca"
for i in 1 2; do
    must tls issue --dir "$LS_WORK/ca" --days $((i == 1 ? 400 : 10)) --install-dir "$LS_WORK/tls $i" "node$i=127.0.0.1"
    must install_as_told $i "$LS_WORK/ca"
    NODE_OPTIONS=$(sed -n 's/^ *wsrep_provider_options = "\(.*\)"$/\1/p' "$LS_WORK/ctl.out")
    must node_prepare $i
done
must cluster_launch
must keys_table 1 t.k
expect "the cluster runs" tables_equal "1 2" t.k

expect "tls status finds the certificate that expires soon" ctl_exits 1 1 tls status --json
expect "and TLS on both nodes" ctl_json '[(n["node"], n["tls"], n["days_left"] // 100, bool(n["problem"])) for n in j["nodes"]]
    in ([("node1", "on", d, False), ("node2", "on", 0, True)] for d in (3, 4))'

must tls issue --dir "$LS_WORK/ca" --renew --install-dir "$LS_WORK/tls 2" node2
must install_as_told 2 "$LS_WORK/ca"
must sql 2 "FLUSH SSL"
expect "after a renewal all is well" ctl_exits 0 1 tls status
expect "with the new expiry" ctl_said '^node2 +on +82[45] +ok'

# everywhere FILE NAME...: installs FILE, in which % is the node's number, as NAME; for each pair. Then reloads.
everywhere() {
    local i at files=("$@")
    for i in 1 2; do
        for ((at = 0; at < $#; at += 2)); do
            install -m 400 "${files[at]/\%/$i}" "$LS_WORK/tls $i/${files[at + 1]}" || return 1
        done
        server_owns "$LS_WORK/tls $i" && sql $i "FLUSH SSL" || return 1
    done
}
must tls init --dir "$LS_WORK/new" --days 99 node1 node2
cat "$LS_WORK/ca/ca.pem" "$LS_WORK/new/ca.pem" >"$LS_WORK/both.pem"
must everywhere "$LS_WORK/both.pem" ca.pem
must everywhere "$LS_WORK/new/node%/key.pem" key.pem "$LS_WORK/new/node%/cert.pem" cert.pem
must everywhere "$LS_WORK/new/ca.pem" ca.pem
must node_stop 2
must sql 1 "INSERT INTO t.k VALUES ('new CA')"
expect "a node rejoins under the new CA" node_start 2
expect "and has the row" tables_equal "1 2" t.k
expect "tls status agrees" ctl_exits 0 2 tls status
expect "with the new certificates" ctl_said '^node1 +on +9[89] +ok'
