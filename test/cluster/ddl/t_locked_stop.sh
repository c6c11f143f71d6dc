# A server is stopped while a client has all tables locked, for a copy of the files say: until the client's
# connection ends nothing changes behind the lock, and what the others wrote meanwhile comes with the next start.
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 2
must keys_table 1 t.k
load_start a 1 t.k
must load_grows a
setsid mariadb --no-defaults -u root --socket="$(node_dir 2)/sock" \
    -e "FLUSH TABLES WITH READ LOCK; DO SLEEP(60)" >/dev/null 2>&1 9>&- &
must wait_until 20 log_says 2 "Provider paused at seqno"
must load_grows a
log_mark 2
expect "it ends at once" node_stop 2 20
paused=$(sed -n 's/.*Provider paused at seqno \([0-9]*\).*/\1/p' "$(node_log 2)" | tail -n 1)
expect_same "where the lock has found it" "$paused" "$(sed -n 's/^seqno: *//p' "$(node_dir 2)/data/grastate.dat")"
must node_start 2
expect "it comes back by the log" came_back_by_ist 2
load_stop a
expect "the same rows on both" tables_equal "1 2" t.k
