# shellcheck shell=bash
# Without its token the health endpoint names no database or table, and its verdicts and counts are the same. A local user cannot
# drain a node. The printed HAProxy file keeps the distribution's user and chroot.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
test_begin
need haproxy jq setpriv
must with_plugin
must cluster_prepare 2
must mkdir -m 1777 "$LS_WORK/open"
flag=$LS_WORK/open/disabled
sed -i "s|$LS_WORK/disabled2|$flag|" "$(node_dir 2)/my.cnf"
must node_start 1 --wsrep-new-cluster
must node_start 2 "--lockstep-health-port=$(port_of 2 6)" "--lockstep-health-agent-port=$(port_of 2 7)" --lockstep-health-listen=127.0.0.1 \
    "--lockstep-health-disabled-file=$flag"
must health_start 2 --disabled-file "$flag"
daemon=$(health_url 2 "") inside=http://127.0.0.1:$(port_of 2 6)
get() { curl --silent --max-time 5 "$@"; }
code() { get --output /dev/null --write-out '%{http_code}' "$@"; }
names() { get "$@" | grep -q s3cret; }
are_nameless() {
    local route body
    for route in "" writer replica health history metrics; do
        body=$(get "${@:2}" "$1/$route") && [ -n "$body" ] && ! grep s3cret <<<"$body" || return 1
    done
}
counts() { get "$@" | grep -E '^lockstep_(problems|healthy|up|ddl_differences)[ {]'; }

must sql 1 "CREATE DATABASE s3cret; CREATE TABLE s3cret.s3cret (id INT PRIMARY KEY, n INT); INSERT INTO s3cret.s3cret VALUES (1, 0)"
must tables_equal "1 2" s3cret.s3cret
must session_open loser 2
session loser "BEGIN; UPDATE s3cret.s3cret SET n = 1" >/dev/null
must sql 1 "UPDATE s3cret.s3cret SET n = 2"
must tables_equal "1 2" s3cret.s3cret
session loser COMMIT >/dev/null
session loser "LOCK TABLES s3cret.s3cret READ" >/dev/null
must sql 1 "UPDATE s3cret.s3cret SET n = 3"

for url in "$daemon" "$inside"; do
    say "  a conflict and a stall, at $url"
    must wait_until 30 names --oauth2-bearer "$HEALTH_TOKEN" "$url/history"
    must wait_until 30 names --oauth2-bearer "$HEALTH_TOKEN" "$url/"
    expect "a browser's password shows names too" names --user "anybody:$HEALTH_TOKEN" "$url/metrics"
    expect "no page names them without the token" are_nameless "$url"
    expect "nor with a wrong one" are_nameless "$url" --oauth2-bearer "${HEALTH_TOKEN}0"
    expect_same "which the report says" wrong "$(get --user a:b "$url/health" | jq -r .token)"
    expect_same "the check fails all the same" 503 "$(code "$url/")"
    expect "  and names the connection" grep -q "lock of connection" <<<"$(get "$url/")"
    expect_same "conflicts are counted" 'lockstep_conflicts_total{table="other"} 1' "$(get "$url/metrics" | grep '^lockstep_conflicts_total')"
    same_counts() { [ "$(counts "$url/metrics")" = "$(counts --oauth2-bearer "$HEALTH_TOKEN" "$url/metrics")" ]; }
    expect "and so are problems" wait_until 10 same_counts
done
expect "the agent-check says why, without names" grep -qP '^down #(?!.*s3cret)' <<<"$(health_agent 2)"
session loser "UNLOCK TABLES" >/dev/null

say "  another token"
must ctl_exits 0 2 page
expect "page prints the link" ctl_said "^$inside/ui#token=$HEALTH_TOKEN\$"
must ctl_exits 0 2 page --new-token --json
token=$(jq -r .token "$LS_WORK/ctl.out")
expect "a new one counts at once" names --oauth2-bearer "$token" "$daemon/metrics"
expect_same "and the former one no longer" wrong "$(get --oauth2-bearer "$HEALTH_TOKEN" "$inside/health" | jq -r .token)"
expect_same "other users cannot read it" 640 "$(stat -c %a "$LS_WORK/health.token")"
printf '\xef\xbb\xbf\r\n "%s" \r\n' "$token" >"$LS_WORK/health.token"
expect "a file as an editor saves it" names --oauth2-bearer "$token" "$inside/metrics"
: >"$LS_WORK/health.token"
expect_same "an empty one admits no empty password" unset "$(get --user a: "$inside/health" | jq -r .token)"
must ctl_exits 3 2 page
expect "page says what to do" ctl_said "page --set-token"
must "$(ctl_program)" --no-defaults --user=app --socket="$(node_dir 2)/sock" page --set-token <<<"$inside/ui#token=$HEALTH_TOKEN"
expect "and that helps" names --oauth2-bearer "$HEALTH_TOKEN" "$inside/metrics"

say "  a stranger's disabled file"
both_are() { [ "$(code "$daemon/") $(code "$inside/")" = "$1 $1" ]; }
must wait_until 30 both_are 200
as_stranger() { setpriv --reuid=daemon --regid=daemon --clear-groups "$@"; }
must as_stranger touch "$flag"
sleep 1
expect "drains no endpoint" both_are 200
expect_same "and not the provider" Synced "$(status 2 wsrep_local_state_comment)"
must rm "$flag"
must as_stranger ln -s /etc/passwd "$flag"
expect "nor does a link to a file of root" both_are 200
must ctl_exits 0 2 drain --timeout 0 --yes
expect "drain replaces it" both_are 503
must ctl_exits 0 2 undrain
must install -o "$(stat -c %U "$(node_dir 2)/data")" /dev/null "$flag"
expect "the server's user can drain" both_are 503

say "  HAProxy"
must "$(ctl_program)" --no-defaults haproxy a=127.0.0.1 >"$LS_WORK/printed.cfg"
unshare --net --mount sh -ec "mount -t tmpfs none /run; mkdir /run/haproxy; exec haproxy -db -f $LS_WORK/printed.cfg" >/dev/null 2>&1 9>&- &
proxy=$!
is_confined() { [ "$(ps -o uid= "$proxy" | xargs)" = "$(id -u haproxy)" ] && [ "/proc/$proxy/root" -ef /var/lib/haproxy ]; }
expect "runs as its user, in its chroot" wait_until 10 is_confined
kill "$proxy"
