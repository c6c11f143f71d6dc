# A cluster goes from the installed MariaDB through newer series, node by node under writes, by the steps of the manual. It loses
# no row, needs no SST, and keeps its patches. LS_SERVERS has the directories of the newer servers, oldest first, each with the
# layout of Debian's packages. By default that is the root of scripts/test-debian13.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/newer_series.sh
. "$(dirname "$0")/lib/newer_series.sh"
profile_without slow_syncs "a newer server may run on its own C library"
LS_PLUGIN=yes # each node has its own file for a drain
test_begin
read -ra roots <<<"${LS_SERVERS:-${LS_DEBIAN13_ROOT:-/var/tmp/lockstep-trixie}}"
[[ -n ${LS_SERVERS:-} || -x ${roots[0]}/usr/sbin/mariadbd && $(mariadbd --version) = *" 10.11."* ]] ||
    test_skip "it needs LS_SERVERS, or MariaDB 10.11 and scripts/test-debian13 before"
[ -z "$(sanitizer_preload)" ] || test_skip "a newer server may run on its own C library, without the sanitizer's runtime"
sequence=
if [ "${PATCHES:-}" = no ]; then
    sequence="INCREMENT BY 0"
    for root in "${roots[@]}"; do
        [ -e "$root/usr/lib/mysql/plugin/lockstep_status.so" ] || test_skip "without patches, $root needs the status plugin of its series"
    done
fi
must cluster_start 3
must sql 1 "CREATE DATABASE t CHARSET utf8mb4; USE t;
    CREATE TABLE plain (k VARCHAR(40) PRIMARY KEY, id SERIAL, token UUID DEFAULT UUID() UNIQUE, note TEXT DEFAULT 'é');
    CREATE TABLE kept (k VARCHAR(40) PRIMARY KEY) WITH SYSTEM VERSIONING;
    CREATE TABLE counter (id INT PRIMARY KEY, n INT) WITH SYSTEM VERSIONING; INSERT INTO counter VALUES (1, 0);
    CREATE TABLE idle (id INT PRIMARY KEY) WITH SYSTEM VERSIONING; INSERT INTO idle VALUES (1);
    CREATE SEQUENCE s $sequence; CREATE TABLE drawn (n BIGINT PRIMARY KEY);
    CREATE PROCEDURE draw() INSERT INTO drawn VALUES (NEXTVAL(s));
    CREATE USER shop@localhost IDENTIFIED BY 'secret'; GRANT ALL ON t.* TO shop@localhost"

# Each node has two writers. All of the second kind count their rows in one row of a system-versioned table, so they conflict.
plain=() kept=() round=0
declare -A writers
writers_start() {
    round=$((round + 1))
    load_start "p$round" "$1" t.plain
    LOAD_BEFORE="DO SLEEP(0.02);BEGIN;UPDATE t.counter SET n = n + 1" LOAD_AFTER=COMMIT load_start "k$round" "$1" t.kept
    plain+=("p$round") kept+=("k$round") writers[$1]="p$round k$round"
}
writers_stop() { for name in ${writers[$1]}; do load_stop "$name"; done; }
writers_go_on() { for name in ${writers[$1]}; do load_grows "$name" || return 1; done; }
same_on_all() { [ "$(for node in 1 2 3; do sql "$node" "SET wsrep_sync_wait = 1; $1" || echo "failed on $node"; done | uniq)" = "$2" ]; }
patching() { for name in mode missing omitted; do echo "$name=$(status "$1" "lockstep_server_$name")"; done | xargs; }
for i in 1 2 3; do writers_start $i; done
patched=$(patching 1)

# upgrade NODE FOLDER
upgrade() {
    local other=$(($1 % 3 + 1))
    writers_stop "$1"
    must ctl_exits 0 "$1" drain --close
    must node_stop "$1"
    must writers_go_on $other
    must sql $other "CREATE PROCEDURE t.missed$round() SELECT 1; CREATE TABLE t.missed$round (c TEXT); GRANT SELECT ON t.missed$round TO shop@localhost"
    log_mark "$1"
    PATH=$2:$PATH must node_start "$1"
    must ctl_exits 0 "$1" wait
    must exits_with 0 "$2/mariadb-upgrade" --no-defaults --user=root --socket="$(node_dir "$1")/sock" --force
    must ctl_exits 0 "$1" undrain
    writers_start "$1"
}

# The newer node fills a new table, which the next one changes.
works_with_others() {
    local table=t.copy$round node
    sql "$1" "CREATE TABLE $table (id INT PRIMARY KEY) WITH SYSTEM VERSIONING; INSERT INTO $table VALUES (1), (2), (3)" &&
        sql $(($1 % 3 + 1)) "SET wsrep_sync_wait = 15; ALTER TABLE t.drawn COMMENT '$round'; DELETE FROM $table WHERE id = 2" &&
        same_on_all "SELECT SUM(id), (SELECT COUNT(*) FROM t.idle) FROM $table" $'4\t1' || return 1
    for node in 1 2 3; do client $node --user=shop --password=secret --skip-ssl -e "CALL t.draw()" || return 1; done
}

for root in "${roots[@]}"; do
    folder=$LS_WORK/server$round
    must newer_folder "$root" "$folder"
    release=$("$folder/mariadbd" --version | grep -oP 'Ver \K[0-9.]+')
    for i in 3 2 1; do
        say "  node$i to $release"
        upgrade $i "$folder"
        expect_same "it runs the newer server" "$release" "$(sql $i "SELECT SUBSTRING_INDEX(VERSION(), '-', 1)")"
        expect "it has needed no SST" came_back_by_ist $i
        expect_same "its patches are the same" "$patched" "$(patching $i)"
        for node in 1 2 3; do expect "node$node takes writes" writers_go_on $node; done
        expect "DDL, routines, sequences and logins work across the nodes" works_with_others $i
        expect "each node counts the rows that it sees" same_on_all "SELECT n - (SELECT COUNT(*) FROM t.kept) FROM t.counter" 0
        expect "the cluster is healthy" eventually ctl_exits 0 $i status
    done
done

for i in 1 2 3; do writers_stop $i; done
all_are_on() { for name in "${@:3}"; do nothing_lost "$name" "$1" "$2" || return 1; done; }
for i in 1 2 3; do
    expect "node$i has every acknowledged row" all_are_on $i t.plain "${plain[@]}"
    expect "  also in the system-versioned table" all_are_on $i t.kept "${kept[@]}"
done
expect "the writers have met no error but conflicts" only_conflicts "${plain[@]}" "${kept[@]}"
expect "the rows are equal" tables_equal "1 2 3" t.plain t.kept t.counter t.idle t.drawn
expect "  as verify says too" ctl_exits 0 1 verify
