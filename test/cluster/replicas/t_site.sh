# shellcheck shell=bash
# A switchover between two sites loses nothing. After a takeover the old site stops writing when it meets the new one,
# and its own commits are discarded only by name.
FIRST=1 STANDBY=2 NODE_OPTIONS="evs.suspect_timeout=PT2S"
. "$(dirname "$0")/replicas/site.sh"
without_switch
test_begin
must spaces_make 2
must sites_prepare
must sites_launch

expect "an unknown site is refused" ctl_exits 4 1 switchover --site nowhere --yes
expect "so is a name that is none" ctl_exits 2 1 switchover --site 'b;c' --yes
expect "it does not go on unasked" ctl_exits 4 1 switchover --site b
must sql 1 "CREATE EVENT t.nightly ON SCHEDULE EVERY 1 DAY DO DO 1"
expect "a dry run" ctl_exits 0 1 switchover --site b --dry-run
expect "shows the roles" ctl_said "^node2 +b +replica +voter"
expect "and the events that would stop" ctl_said "Events such as t.nightly do not move"
expect "and changes none" roles_are 1 2
must sql 2 "SET GLOBAL read_only=ON"
expect "a site with read_only is refused" ctl_exits 4 1 switchover --site b --yes
expect "with the remedy" ctl_said "read_only=OFF"
must sql 2 "SET GLOBAL read_only=OFF"
must sql 2 "SET SESSION wsrep_on=OFF; INSERT INTO t.k VALUES ('stray')"
must ctl_exits 1 1 verify t.k
expect "so is one that is known to differ" ctl_exits 4 1 switchover --site b --yes
expect "until a repair" ctl_said "lockstepctl repair"
must ctl_exits 0 1 repair t.k --from node1 --yes --save "$LS_WORK/saved.sql"
must writers_start a 1 2
expect "the switchover" ctl_exits 0 2 switchover --site B --yes
expect "names the writer" ctl_said "^Site b is the primary site, and node2 is the writer"
expect "and exchanges the roles" roles_become 2 1
expect "writes go on" load_grows a
expect "a repetition has nothing to do" ctl_exits 0 1 switchover --site b --json
expect "and says so" ctl_json 'j["writer"] == "node2" and not j["moved"]'
expect "the switchover back" ctl_exits 0 2 switchover --site default --yes
expect "restores the roles" roles_become 1 2
expect "writes go on there" load_grows a
writers_stop a
expect "clients were only ever refused by replicas" only_lines '^replica ' "$LS_WORK/load.a.errors"
expect "no acknowledged row is lost" nothing_lost a 2 t.k
expect "no refused row is there" nothing_invented a 2

expect "recover is refused while the first site runs" ctl_exits 4 2 recover --yes
must spaces_split 2
must write 1 old 3
must wait_until 30 not_primary 2
expect "pc.bootstrap does not take over" refused 1210 2 "SET GLOBAL wsrep_provider_options='pc.bootstrap=1'"
expect "recover does" ctl_exits 0 2 recover --yes
expect "after it has given the time of the last commit" ctl_said "^Its last commit is seqno [0-9]+, of $(date +%Y)-"
expect "and the time up to which it has all" ctl_said "^It has every commit from before $(date +%Y)-"
expect "it names the events too" ctl_said "Events such as t.nightly do not move"
expect "the old site is not removed, since it would never stop" ctl_exits 4 2 remove node1 --yes
expect "unless it is said to be gone" ctl_exits 0 2 remove node1 --site-is-gone --dry-run
expect "status misses it" ctl_exits 1 2 status
expect "and does not advise its removal" ctl_said "restore the link to its site"
must write 2 new 10
log_mark 1
must spaces_join
expect "the old site meets the new one" wait_until 30 refuses_to_join 1
expect "and takes no write" eval '! sql 1 "INSERT INTO t.k VALUES (\"late\")" 2>/dev/null'
ctl 1 status >"$LS_WORK/ctl.out" 2>&1
expect "status says why" ctl_said "another site has taken over"
expect_same "the printed command shows its commits" "old-1 old-2 old-3" "$(own_commits 1 | xargs)"
node_kill 1
expect "recover is refused there" exits_with 4 ctl_recover 1 --yes --start-command=
expect "with the reason" ctl_said "Another site has taken over"
must discard_and_join 1
expect "once they are named, it is the standby" roles_become 2 1
expect "with the rows of the new site" tables_equal "1 2" t.k
expect_same "and none of its own" "0 10" "$(sql 1 "SELECT SUM(k LIKE 'old%'), SUM(k LIKE 'new%') FROM t.k" | xargs)"
