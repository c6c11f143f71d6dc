# The server writes names and definers of some statements in UTF-8, whatever the client's character set is. They arrive as they were meant.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_prepare 2
must cluster_launch
e=$'\xe9'
latin() { client 1 --default-character-set=latin1 -e "$1"; }
on_second() { sql 2 "SET wsrep_sync_wait = 15; $1" | xargs; }

must latin "CREATE DATABASE t; CREATE TABLE t.base (id INT PRIMARY KEY); CREATE USER jos$e"
must latin "CREATE VIEW IF NOT EXISTS t.vu$e (caf$e) AS SELECT '$e' FROM t.base WITH CHECK OPTION"
expect_same "the names of a view and its column" "7675C3A9 636166C3A9" \
    "$(on_second "SELECT HEX(table_name), HEX(column_name) FROM information_schema.columns WHERE table_schema = 't' AND table_name LIKE 'vu%'")"
for case in "views:VIEW t.own AS SELECT 1" "routines:PROCEDURE t.own() DO 1" "triggers:TRIGGER t.own BEFORE INSERT ON t.base FOR EACH ROW SET @a = 1" \
    "events:EVENT t.own ON SCHEDULE EVERY 1 DAY DISABLE DO SET @a = 1"; do
    must latin "CREATE DEFINER = jos$e ${case#*:}"
    expect_same "the definer of ${case%%:*}" 6A6F73C3A94025 "$(on_second "SELECT HEX(definer) FROM information_schema.${case%%:*} WHERE definer LIKE 'jos%'")"
done
