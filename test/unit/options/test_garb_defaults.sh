#!/bin/bash
# Tests how scripts/service/garb-systemd reads /etc/default/garb, as people type and save it. In place of the
# arbitrator it starts a script that prints its arguments; test/cluster/arbitrator/t_garbd.sh starts the real one.
set -u
wrapper=${1:-$(dirname "$0")/../../../scripts/service/garb-systemd}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
printf '#!/bin/sh\nprintf "[%%s]" "$@"\n' >"$work/garbd"
chmod +x "$work/garbd"
failed=0

nodes='GALERA_NODES="a:1 b:2"\n' group='GALERA_GROUP="production"\n' options='GALERA_OPTIONS="pc.weight=2;socket.ssl_key=k"\n'
arguments='[-a][gcomm://a:1,b:2][-g][production][-o][pc.weight=2;socket.ssl_key=k]'

# check WHAT STATUS MESSAGE CONTENT: with status 0, the arbitrator gets $arguments. MESSAGE is a part of stderr; "" for none.
check() {
    local got said status want=
    printf '%b' "$4" >"$work/garb"
    got=$(GARBD=$work/garbd GARB_CONFIG=$work/garb "$wrapper" 2>"$work/stderr")
    status=$?
    said=$(cat "$work/stderr")
    [ "$2" != 0 ] || want=$arguments
    if [ "$status" != "$2" ] || [ "$got" != "$want" ] || [[ $said != *"$3"* ]] || [[ -z $3 && -n $said ]]; then
        printf 'NOT OK: %s: status %s, arguments %q, message %q\n' "$1" "$status" "$got" "$said"
        failed=1
    fi
}

all=$nodes$group$options
check "a clean file" 0 "" "$all"
check "CRLF" 0 "" "${all//\\n/\\r\\n}\r\n"
check "CR" 0 "" "${all//\\n/\\r}"
check "a byte-order mark" 0 "" "\xef\xbb\xbf$all"
check "blanks around =" 0 "" "$nodes${options}GALERA_GROUP = production\n"
check "typographic quotes" 0 "" "$nodes${options}GALERA_GROUP=\xe2\x80\x9cproduction\xe2\x80\x9d\n"
check "lists without quotes" 0 "" "GALERA_NODES=a:1 b:2\n${group}GALERA_OPTIONS=pc.weight=2;socket.ssl_key=k\n"
check "a cluster address as the list of nodes" 0 "" "GALERA_NODES=gcomm://a:1,b:2 # both\n$group$options"
check "a node on each line" 0 "" "GALERA_NODES=\"\n  a:1\n  b:2\n\"\n$group$options"
check "bash syntax, as garbd's service allows" 0 "" "$nodes${group}GALERA_OPTIONS=pc.weight=2\nGALERA_OPTIONS+=';socket.ssl_key=k'\n"
check "a value built in steps" 0 "" "$nodes${group}GALERA_OPTION=pc.weight=2; export GALERA_OPTION\nGALERA_OPTIONS=\$GALERA_OPTION\nGALERA_OPTIONS=\"\$GALERA_OPTIONS;socket.ssl_key=k\"\n"
check "a repeated name" 0 "line 4 sets GALERA_OPTIONS again and overrides line 1" "GALERA_OPTIONS=debug=yes\n$all"
check "a misspelt name" 0 "WORKDIR is ignored; did you mean WORK_DIR?" "${all}WORKDIR=/srv\n"
check "a misspelt name that is required" 6 "did you mean GALERA_NODES?" "galera_node=a\n$group"
check "a missing quote" 6 "not valid shell syntax" "${nodes}GALERA_GROUP=\"production\n"
check "UTF-16" 6 "Save it as UTF-8" '\xff\xfeG\x00A\x00'
exit "$failed"
