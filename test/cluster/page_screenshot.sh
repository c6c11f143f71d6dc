#!/bin/bash
# Takes the README's and the manual's picture of the live page: three real nodes after a minute of writes that conflict now and then.
#   test/cluster/page_screenshot.sh FILE
# It shows latencies, so use an idle machine. If pngquant is installed, the file takes a third of the size.
picture=$(realpath "${1:?usage: test/cluster/page_screenshot.sh FILE}")
CLUSTER=production
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=scripts/lib/browser.sh
. "$LS_ROOT/scripts/lib/browser.sh"
test_begin
must with_plugin
must spaces_make 4
must cluster_prepare 3
must cluster_launch
must health_start 1
must sql 1 "CREATE DATABASE shop; USE shop;
    CREATE TABLE stock (id INT PRIMARY KEY, n INT) SELECT seq AS id, 0 AS n FROM seq_1_to_20;
    CREATE TABLE carts (id INT PRIMARY KEY, n INT) SELECT seq AS id, 0 AS n FROM seq_1_to_80;
    CREATE TABLE orders (id INT PRIMARY KEY, n INT) SELECT seq AS id, 0 AS n FROM seq_1_to_200"
must tables_equal "1 2 3" shop.orders

transactions() {
    local tables=(stock carts orders) rows=(20 80 200) t
    while [ -d "$LS_WORK" ] && t=$((RANDOM % 3)); do
        echo "BEGIN; UPDATE shop.${tables[t]} SET n = n + 1 WHERE id = $((RANDOM % rows[t] + 1)); DO SLEEP(0.01); COMMIT;" || return
    done
}
for i in 1 2 3; do
    transactions 2>/dev/null 9>&- | client $i --force --skip-reconnect >/dev/null 2>&1 9>&- &
    clients+=($!)
done
must browser_start 4
must browser_screen 1240 900 light
must browser_open "$(health_url 1 "/ui#token=$HEALTH_TOKEN")"
sleep 62 # the charts fill
must browser_eval 'document.querySelector("#span input").click()' >/dev/null # shows the last minute
sleep 1
expect "the picture is taken" browser_screenshot "$picture"
kill "${clients[@]}"
! command -v pngquant >/dev/null || must pngquant --nofs --strip --force --output "$picture" "$picture"
