#!/bin/bash
# test_haproxy.sh LOCKSTEPCTL: `haproxy` with nodes as arguments, and that the examples agree with it.
set -u
program=$1 examples=$(dirname "$0")/../../../scripts/examples status=0

config() { "$program" --no-defaults haproxy "$@"; }
same() { diff <(echo "$2") <(echo "$3") || { echo "FAILED: $1" && status=1; }; }
readers() { sed -n '/^listen readers/,/^$/s/^    server //p'; }
write_port() { sed -n '/^global/,/^listen readers/p'; }

same "it prints the example" "$(cat "$examples/haproxy-writer-follows.cfg")" "$(config db3=10.0.0.3 db1=10.0.0.1:3306 db2=10.0.0.2)"
same "the example for replicas has the same write port" "$(write_port <"$examples/haproxy-replicas.cfg")" \
    "$(config db1=10.0.0.1 db2=10.0.0.2 db3=10.0.0.3 db4=10.0.0.4 db5=10.0.0.5 | write_port)"
same "names are in order and distinct" $'db2 a.example:3306\ndb2-2 b.example:3306\ndb10 [fd00::1]:3310' \
    "$(config 'db10=[fd00::1]:3310' db2=b.example db2=a.example | readers)"
same "another health port" "a 10.0.0.1:3306 port 9300" "$(config a=10.0.0.1 --health-port=9300 | readers)"
same "other ports of the proxy" ":3307 abns@lockstep-3307 :3306 :81" \
    "$(config a=10.0.0.1 --write-port=3307 --read-port=3306 --stats-port=81 | sed -n 's/^    bind //p' | xargs)"
same "and its checks of itself follow" "" "$(config a=10.0.0.1 --write-port=13306 | grep lockstep-3306)"
same "a proxy that is not started as root" "" "$(config a=10.0.0.1 --distribution=none | grep -E '^ *(user|group|chroot|stats socket) ')"
same "RHEL has no /run/haproxy" "    stats socket /var/lib/haproxy/stats mode 600 level admin" "$(config a=10.0.0.1 --distribution=RHEL | grep 'stats socket')"
same "the PROXY protocol is for the nodes alone" "3 of 4" \
    "$(config a=10.0.0.1 --proxy-protocol | awk '$1 == "server" { all++; n += /10.0.0.1:3306 send-proxy-v2$/ } END { print n " of " all }')"
same "the ports cannot use up the proxy's connections" yes \
    "$(config a=10.0.0.1 | awk '$1 == "bind" && $2 ~ /^:/ { ports++ } $1 == "maxconn" { if (all) { sum += $2; ports-- } else all = $2 }
        END { if (ports == 0 && all - sum > 100) print "yes" }')"
for example in "$examples"/haproxy-*.cfg; do
    same "${example##*/} leaves it to the server to end a session" "24d 24d" \
        "$(sed -n '/^defaults/,/^$/s/^    timeout \(client\|server\)  *//p' "$example" | xargs)"
done
same "a running proxy takes no name" 2 "$(config a=a.example --runtime 2>/dev/null; echo $?)"

for wrong in db1 =10.0.0.1 a= 'a b=10.0.0.1' 'a=10.0.0.1 backup' $'a=x\nglobal' a=0.0.0.0 a=x:0 a=x:70000 'a=x#y' \
    --write-port=0 --health-port=70000 --read-port=3306 --distribution=other; do
    same "'$wrong' is refused, and nothing is printed" 2 "$(config b=10.0.0.2 "$wrong" 2>/dev/null; echo $?)"
done
exit $status
