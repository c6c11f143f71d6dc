# The live page in Chromium while nodes fail under it: node1 serves it from inside the server, node2 from the daemon.
# With PAGE_SCREENSHOTS=DIRECTORY each state is also saved as a picture.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=scripts/lib/browser.sh
. "$LS_ROOT/scripts/lib/browser.sh"
# shellcheck source=test/cluster/lib/sst.sh
. "$(dirname "$0")/lib/sst.sh"
test_begin
must with_plugin
must spaces_make 5
must cluster_prepare 3
MARKUP='<img src=x>&amp;'
TABLE="t.\`<i>\"x\"<i>\`"
configure_node3() { sed -i "/^wsrep-node-name/c wsrep-node-name='${MARKUP}'\nwsrep-sst-donor=node1" "$(node_dir 3)/my.cnf"; }
must configure_node3
must sed -i "/^plugin-load-add/a lockstep-health-port=$(node_health_port 1)\nlockstep-health-disabled-file=$LS_WORK/disabled1" \
    "$(node_dir 1)/my.cnf"
must cluster_launch
must health_start 2
must keys_table 1 t.k "$TABLE"
must browser_start 5
must browser_screen 1280 900 light

has() { [[ $(browser_text "$1") =~ $2 ]]; }
# shows SELECTOR REGEX: sooner or later.
shows() {
    wait_until 60 has "$@" && return 0
    say "    $1 has: $(browser_text "$1")"
    return 1
}
level_is() { browser_true 'document.querySelector("#summary").className === arguments[0]' "$1"; }
all_well() { shows '#headline' '^All 3 nodes are synced$' && level_is good; }
no_figures() {
    browser_true '[...document.querySelectorAll("#charts dd, #members td:nth-child(n+3)")].every((e) => e.textContent === "–") &&
        !document.querySelector("#members .good")'
}
picture() { [ -z "${PAGE_SCREENSHOTS:-}" ] || browser_screenshot "$PAGE_SCREENSHOTS/$1.png"; }
# A slow load leaves the processor to the browser.
trickle() {
    while echo "INSERT INTO t.k VALUES (UUID());"; do sleep 0.05; done 2>/dev/null > >(client "$1" --force >/dev/null 2>&1) 9>&- &
    writer=$!
}

say "  all is well"
must browser_open "$(health_url 1 /ui/)"
expect "the summary says so" all_well
expect "without the token it says that names are hidden" shows '#token' "lockstepctl page"
must browser_open "$(health_url 1 "/ui#token=$HEALTH_TOKEN")"
expect "the link's token leaves the address bar, and counts" wait_until 10 browser_true \
    'location.hash === "" && document.querySelector("#token").textContent === ""'
expect "and so does the title" browser_true 'document.title.includes("All 3 nodes are synced")'
expect "the picture has three nodes, one of them the writer" browser_true \
    'document.querySelectorAll(".node.good").length === 3 && document.querySelectorAll(".node.writer").length === 1'
expect "all three are connected to its middle" browser_true '((lines) => lines.length === 3 &&
    new Set(lines.map((l) => [l.x1, l.y1].map((c) => c.baseVal.value).join())).size === 1)([...document.querySelectorAll(".link.up")])'
expect "the page loads with the cookies of other services" browser_true \
    '[1, 2, 3, 4].map((i) => document.cookie = "c" + i + "=" + "x".repeat(3800) + "; path=/") && document.cookie.length > 15000'
must browser_open "$(health_url 1 /ui)"
expect "and works" all_well
trickle 1
expect "commits are counted" shows '#commits dl' '^cluster [1-9][0-9.]* this node [1-9]'
expect "their latency is shown" shows '#latency dl' '^mean [0-9.]+ m?s p99 [0-9.]+ m?s$'
expect "and the lag" shows '#lag dl' '^slowest node [0-9]+ this node [0-9]+$'
expect "the chart has a line" browser_true '((c) => new Uint32Array(c.getContext("2d").getImageData(0, 0, c.width, c.height).data.buffer)
    .some((pixel) => (pixel >> 16 & 255) - (pixel & 255) > 100))(document.querySelector("#commits canvas"))'
expect "and each node's connections" browser_true '[...document.querySelectorAll("#members td:nth-child(5)")]
    .filter((cell) => /^[0-9]+$/.test(cell.textContent)).length === 3'
has_record() { health_get 1 /history | jq -e '[.[].report.local_commits] | .[-3] > 0 and .[-1] > .[-2]' >/dev/null; }
must wait_until 60 has_record
must browser_open "$(health_url 1 /ui)"
must all_well
must browser_press Tab Tab Tab Tab Home # past the links to two nodes
is_from_before() { browser_true 'new Date(new Date().toDateString() + " " + document.querySelector("#commits h3 small")
    .textContent.slice(3)) < performance.timeOrigin - 5000'; }
expect "a page that has just been opened has the time before" is_from_before
must browser_open "$(health_url 1 /ui)"
expect "events are listed" shows '#events' 'The cluster has [0-9]+ member'

must session_open loser 1
must session loser "BEGIN; INSERT INTO $TABLE VALUES ('secret key')"
must sql 2 "INSERT INTO $TABLE VALUES ('secret key')"
session loser COMMIT >/dev/null
expect "a conflict is shown with its table's name" shows '#conflicts tbody' '^t\.<i>"x"<i> [01] 1$'
expect "but not with its key" browser_true '!document.body.textContent.includes("secret key")'
expect "a node's name stays text" shows '#members tbody' "$MARKUP Synced"
expect "no name has become an element" browser_true '!document.querySelector("img, i")'
expect "everything came from the node" browser_true \
    'performance.getEntriesByType("resource").every((r) => new URL(r.name).origin === location.origin)'
expect_silent "the console has no error" browser_errors
picture light

say "  keyboard, dark scheme, phone"
must browser_press Tab Tab Tab Left
expect "the keyboard chooses the time span" browser_true 'document.querySelector("#span :checked").value === "300"'
must browser_press Left Tab Left Left
expect "and reads an earlier value" shows '#commits h3' '^Commits at [0-9:]{8}$'
updated=$(browser_text '#updated')
is_updated() { [ "$(browser_text '#updated')" != "$updated" ]; }
must wait_until 30 is_updated
expect "an update leaves the focus alone" browser_true 'document.activeElement.matches("#commits .plot")'
must browser_press Escape
expect "Escape returns to the present" shows '#commits h3' '^Commits per second$'
must browser_screen 1280 900 dark
expect "the page follows the dark scheme" browser_true 'parseInt(getComputedStyle(document.body).backgroundColor.slice(4)) < 40'
picture dark
must browser_screen 360 740 light 2
expect "it fits a phone" wait_until 10 browser_true 'document.documentElement.scrollWidth <= 360'
picture phone
must browser_screen 1280 900 light

say "  writes are held up"
must make_slow 3 t.k
load_start heavy 2 t.k
expect "flow control is reported, with the node that causes it" shows '#summary' "Flow control (pauses|has recently paused) writes.*$MARKUP"
picture flow-control
load_stop heavy
kill "$holder"
# The statement runs until its table is unlocked.
must wait_until 60 node_is_synced 3
for i in 1 2 3; do
    must session_open lock$i $i
    must session lock$i "LOCK TABLES $TABLE READ"
done
sql 2 "ALTER TABLE $TABLE COMMENT 'slow'" &
statement=$!
expect "long DDL is shown with its table and duration" shows '#work' '^ALTER TABLE on t\.<i>"x"<i> running for [0-9]+ s'
expect "and leads the summary" shows '#headline' '^node1 waits for a lock in ALTER TABLE t'
picture ddl
for i in 1 2 3; do session_close lock$i; done
must wait $statement
must touch "$LS_WORK/disabled1"
expect "a drained node says that it takes no traffic" shows '#summary' 'node1 takes no traffic.*disabled by the operator'
must rm "$LS_WORK/disabled1"

say "  another node fails"
must fill_table 1 16
node_wipe 3
expect "the summary names it" shows '#headline' "^$MARKUP is (unreachable|missing)"
picture unreachable
expect "it stays in the list after it has left" shows '#members tbody' "$MARKUP Crashed or unreachable"
must browser_open "$(health_url 1 /ui)"
expect "a newly opened page names it too" shows '#summary' "^. ?$MARKUP is missing It crashed"
expect "as a fault" level_is bad
expect "no further node may fail" shows '#summary' 'One failure can stop the cluster'
picture left
must configure_node3
must space_narrow 3 4mbit
node_launch 3
expect "its SST shows progress" shows '#work' "^SST to $MARKUP [0-9]+% · [1-9].* of about .*/s"
expect "and the paused donor is no fault" level_is warning
picture sst
must browser_open "$(health_url 2 "/ui#token=$HEALTH_TOKEN")"
expect "a third node shows the progress too" shows '#work' "^SST from node1 to $MARKUP [0-9]+% · [1-9].* of about "
must browser_open "$(health_url 1 /ui)"
must space_widen 3
must node_wait 3
expect "then all is well again" all_well

say "  the page's own node is cut off"
for other in 2 3; do
    must space_deafen 1 $other
    must space_deafen $other 1
done
expect "the summary says so" shows '#headline' '^node1 has no quorum'
expect "as a fault" level_is bad
expect "no figure is shown as current" no_figures
picture cut-off
for i in 1 2 3; do must space_heal $i; done
expect "it recovers without a reload" all_well

say "  the page's own node hangs"
must kill -STOP "$(node_pid 1)"
expect "the summary says so, with the age of the data" shows '#summary' 'No answer from node1.*last data is from'
expect "no figure is shown as current" no_figures
expect "nor any conflict" has '#conflicts' '^Not known\.$'
picture no-answer
must kill -CONT "$(node_pid 1)"
expect "it recovers without a reload" all_well
kill "$writer" 2>/dev/null

say "  the daemon's page"
must browser_open "$(health_url 2 "/ui#token=$HEALTH_TOKEN")"
expect "all is well" all_well
expect "it links to a member's own page" browser_true '[...document.querySelectorAll("#members a")].some((a) => a.href === arguments[0])' "$(health_url 1 "/ui#token=$HEALTH_TOKEN")"
must arbitrator_launch 4
expect "an arbitrator has its role" shows '#members tbody' 'Synced arbitrator'
picture arbitrator
must node_stop 4
expect "a clean stop is no crash" shows '#members tbody' 'arbitrator4 Left cleanly'
expect "but a warning" eval "shows '#headline' '^arbitrator4 is missing$' && level_is warning"
picture stopped
node_kill 2
expect "a dead server is reported" shows '#headline' '^The server on node2 does not answer$'
expect "no figure is shown as current" no_figures
picture server-down
must browser_open "$(health_url 2 /ui)"
expect "the page loads while the server is down" shows '#headline' '^The server on node2 does not answer$'
must health_stop 2
expect "a dead daemon is reported" shows '#headline' '^No answer from node2$'
script_errors() { ! browser_errors | grep -v '/health - Failed to load resource'; }
expect "no script has failed, and nothing broke the policy" script_errors
