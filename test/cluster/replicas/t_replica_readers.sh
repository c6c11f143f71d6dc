# The HAProxy example for replicas, and the live page, with three voters and a replica that is cut off and returns.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$LS_ROOT/scripts/lib/replicas.sh"
. "$LS_ROOT/scripts/lib/browser.sh"
LS_OWN_PORTS=yes
LS_NET=10.0.0
test_begin
must with_plugin
must spaces_make 6
must replicas_prepare 3 1
must replicas_launch
for i in 1 2 3 4; do must health_start $i; done
must haproxy_example replicas 6
must browser_start 6
must browser_open "$(health_url 1 /ui)"

# uses PORT REGEX: five connections in a row lead to such a node.
uses() {
    for _ in 1 2 3 4 5; do
        in_space 6 mariadb --no-defaults --user=app --host=127.0.0.1 --protocol=tcp --port="$1" --connect-timeout=5 --batch \
            --skip-column-names -e "SELECT @@wsrep_node_name" | grep -qE "^$2$" || return 1
    done
}
shows() { [[ $(browser_text "$1") =~ $2 ]] || { browser_text "$1" && false; }; }

expect "writes go to a voter" eventually uses 3306 "node[123]"
expect "reads go to the replica" eventually uses 3307 node4
expect "the page has role, site and lag" eventually shows '#members table' 'node4 Synced replica b 0 \(0\.[0-9] s\)'
expect "and counts the voters" eventually shows '#summary' 'All 4 nodes are synced.*any one voter fails'
must browser_open "$(health_url 4 /ui)"
expect "also on the replica" eventually shows '#members table' 'node4 ?this node Synced replica b 0 \(0\.[0-9] s\)'

# HAProxy and the browser still reach it.
for i in 1 2 3; do must space_deafen 4 $i; done
expect "cut off from the voters, it gets no reads" eventually uses 3307 "node[123]"
expect "its page shows a growing lag" eventually shows '#members table' 'node4 ?this node Cut off replica b ([5-9]\.[0-9]|[1-9][0-9]) s'
expect "for the voters that is no error" eventually eval 'ctl_exits 1 1 status --json &&
    ctl_json "j[\"missing\"] and [(p[\"code\"], p[\"level\"]) for p in j[\"problems\"] if p[\"level\"] != \"note\"] == [(\"missing\", \"warning\")]"'
must space_heal 4
expect "reads return to it" eventually uses 3307 node4
