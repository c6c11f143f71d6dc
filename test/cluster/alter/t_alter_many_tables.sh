# shellcheck shell=bash
# lockstepctl alter opens no more tables beside many others than beside few. TABLES sets their number.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/alter.sh
. "$(dirname "$0")/lib/alter.sh"
test_begin
must cluster_start 1
tables=${TABLES:-200}

ticks() { awk '{ print $14 + $15 }' "/proc/$(node_pid 1)/stat"; }
# measure METHOD: sets `opened` to the number of definitions that the server has read.
measure() {
    local before cpu
    sql 1 "CREATE DATABASE IF NOT EXISTS t; CREATE OR REPLACE TABLE t.a (id INT PRIMARY KEY, n INT); FLUSH LOCAL TABLES" || return 1
    before=$(status 1 Opened_table_definitions) cpu=$(ticks)
    ctl_exits 0 1 alter t.a "ADD INDEX (n)" --method="$1" || return 1
    opened=$(($(status 1 Opened_table_definitions) - before))
    say "    $1: $opened definitions, $(($(ticks) - cpu))0 ms of the server's CPU time"
}

declare -A alone
for method in online copy fenced; do
    must measure "$method"
    alone[$method]=$opened
done
must eval "seq -f 'CREATE TABLE t.other%g (id INT PRIMARY KEY);' $tables | client 1 --init-command='SET wsrep_on = OFF, sql_log_bin = OFF'"
for method in online copy fenced; do
    must measure "$method"
    expect "$method reads none of $tables other tables" test "$opened" -lt $((alone[$method] + tables / 4))
done

must ask 1 "CREATE DATABASE \`é-x\`; CREATE TABLE \`é-x\`.\`k.1\` (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES t.a (id));
    CREATE USER plain$IDENTIFIED; GRANT ALL ON *.* TO plain; REVOKE PROCESS ON *.* FROM plain"
for user in app plain; do
    expect "a plan as $user" ctl_exits 0 1 alter t.a "MODIFY n BIGINT" --dry-run --user="$user"
    expect "names a child, whatever it is called" ctl_said "Not copy: .* from é-x.k.1 to t.a"
done
