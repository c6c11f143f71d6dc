# The work of lockstepctl verify grows in proportion to the tables, triggers, routines and events: by the server's counts
# of statements, rows read and files opened.
# shellcheck shell=bash source=test/cluster/lib/verify.sh
. "$(dirname "$0")/lib/verify.sh"

# fill DB COUNT: a third of the triggers have a '?', for which each is read by itself.
fill() {
    local i
    for i in $(seq "$2"); do
        echo "CREATE TABLE $1.t$i (id INT PRIMARY KEY, v TEXT);
            CREATE TRIGGER $1.g$i BEFORE INSERT ON $1.t$i FOR EACH ROW SET NEW.v = '$([ $((i % 3)) != 0 ] || echo '?')';
            CREATE PROCEDURE $1.p$i() DO $i; CREATE EVENT $1.e$i ON SCHEDULE EVERY 1 YEAR DISABLE DO DO $i;"
    done | sed "1i CREATE DATABASE $1;" | client 1
}
counts() {
    sql 2 "SHOW GLOBAL STATUS WHERE Variable_name = 'Questions' OR Variable_name LIKE 'Handler_read%'" |
        awk '{ n[$1 == "Questions"] += $2 } END { printf "%d %d ", n[1], n[0] }'
    sql 2 "SHOW GLOBAL STATUS LIKE 'Opened_files'" | cut -f 2
}
# cost DB: statements, rows read and files opened on node2.
cost() {
    local before after
    read -ra before < <(counts)
    ctl_exits 0 1 verify "$1" --connect-timeout=60s >&2 || return 1
    read -ra after < <(counts)
    echo $((after[0] - before[0])) $((after[1] - before[1])) $((after[2] - before[2]))
}

test_begin
must cluster_start 2
must fill small 15
must tables_equal "1 2" small.t15
read -ra small < <(cost small)
must fill large 150
must tables_equal "1 2" large.t150
read -ra large < <(cost large)
read -ra again < <(cost small)
say "  statements, rows and files: ${small[*]} for 15 of each; ${large[*]} for 150; ${again[*]} for the 15 beside them"
i=0
for what in statements "rows read" "files opened"; do
    expect "$what: ten times the size costs at most 12 times as much" test "${large[i]}" -le $((12 * small[i]))
    expect "$what: another database costs next to nothing" test "${again[i]}" -le $((2 * small[i]))
    i=$((i + 1))
done
