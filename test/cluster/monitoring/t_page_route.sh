# The live page without a browser: the daemon and the plugin serve the same files, under a policy that allows nothing
# from elsewhere. t_page.sh runs the page.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must with_plugin
must cluster_prepare 1
inside=http://127.0.0.1:$(port_of 1 6)
must node_start 1 --wsrep-new-cluster --lockstep-health-listen=127.0.0.1 --lockstep-health-port="${inside##*:}" \
    --lockstep-health-available-when-donor=ON --lockstep-health-available-when-read-only=1
expect_same "the plugin's switches take ON as well as 1" "1 1" \
    "$(sql 1 "SELECT @@lockstep_health_available_when_donor, @@lockstep_health_available_when_read_only" | xargs)"
must health_start 1 --listen 127.0.0.1
daemon=$(health_url 1 "")
cd "$LS_ROOT/plugin/health/web" || exit 1

get() { curl --silent --max-time 30 --path-as-is "$@"; }
answer() { get --output /dev/null --write-out "%{http_code} $1" "${@:2}"; }
# serves URL: the page, and every file that it or its modules name, byte for byte and with the right type.
serves() {
    local file files
    local -A types=([js]=text/javascript [css]=text/css [svg]=image/svg+xml)
    get "$1/ui" | cmp - index.html || return 1
    files=$(grep -ohP '"(ui|\.)/\K[^"]+' index.html ./*.js | sort -u)
    for file in $files; do
        get "$1/ui/$file" | cmp - "$file" && [[ $(answer '%{content_type}' "$1/ui/$file") = "200 ${types[${file##*.}]}"* ]] ||
            return 1
    done
    [[ $files = *main.js*uPlot* ]]
}
# The page reads only fields that /health has; those of a transfer, DDL or event are looked at in t_page.sh.
has_fields() {
    local field fields report
    report=$(get "$1/health")
    fields=$(sed -En '/^interface Report/,/^}/s/^ *([a-z_]+)\??:.*/\1/p' types.d.ts)
    for field in $fields; do
        [[ $field != summary || $report != *'"code":'* ]] || continue # it takes the place of problems
        [ "$field" != last_member_rows ] || continue                 # only while the server is down
        [[ $report = *"\"$field\":"* ]] || { say "    /health has no field $field" && return 1; }
    done
    [ -n "$fields" ]
}

for url in "$daemon" "$inside"; do
    expect "$url serves the page and its files" serves "$url"
    expect "and the fields that the page reads" has_fields "$url"
    expect "with a policy that forbids other origins and inline code" \
        grep -qP "^200 default-src 'none'; (?!.*(unsafe|\*|http))" <<<"$(answer '%header{content-security-policy}' "$url/ui")"
done
expect_same "a trailing slash leads to the page" "302 $daemon/ui" "$(answer '%{redirect_url}' "$daemon/ui/")"
for path in /uix /ui/files.c /ui/index.html /ui/../health.c /ui/vendor; do
    expect_same "$path is not found" 404 "$(health_code 1 $path --path-as-is)"
done
expect_same "the page is read-only" 405 "$(health_code 1 /ui --data x)"
node_kill 1
expect "the daemon serves it while the server is down" serves "$daemon"
