# shellcheck shell=bash
# Online and fenced changes with a long statement, and of a table with many relatives, up to the stated limits.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/ctl.sh
. "$(dirname "$0")/ctl.sh"
# shellcheck source=test/cluster/alter.sh
. "$(dirname "$0")/alter.sh"
test_begin
NODE_CNF=loose-plugin-wsrep-provider=ON # the default of MariaDB 11
must cluster_start 2

# made_by METHOD CHANGE REGEX: both nodes have a definition that matches.
made_by() {
    ctl_exits 0 1 alter t.a "$2" --method="$1" --json && ctl_json "j['method'] == '$1'" && defined 2 t.a "$3" && defined_alike t.a 1 2
}
# indexes NAME COUNT: clauses of about 1,000 bytes each.
indexes() {
    local i clauses=
    for ((i = 1; i <= $2; i++)); do clauses+="${clauses:+, }ADD INDEX $1$i (n) COMMENT '$(printf %0970d 0)'"; done
    echo "$clauses"
}

must rows_table a 3
expect "a long statement, online" made_by online "$(indexes k 2)" "KEY .k2. "
expect "one near the limit, fenced" made_by fenced "MODIFY n BIGINT, $(indexes m 31)" "KEY .m31. "
must rows_table a 3
expect "one beyond it is refused" ctl_exits 4 1 alter t.a "$(indexes k 34)" --method=online --dry-run
expect "with the limit" ctl_said "does not fit the 32768 bytes"
expect "or copied" ctl_exits 0 1 alter t.a "$(indexes k 34)" --json
expect "by the next method" ctl_json "j['method'] == 'copy'"

children=
for ((i = 0; i < 20; i++)); do
    children+="CREATE TABLE t.child_$(printf %040d $i) (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES t.a (id));"
done
must sql 1 "$children"
expect "many children, online" made_by online "ADD INDEX (s)" "KEY .s. "
expect "and fenced" made_by fenced "MODIFY n BIGINT" "n. bigint"
expect_silent "no change stays open" status 1 wsrep_schema_change

if [ -z "$(sql 1 "SHOW VARIABLES LIKE 'wsrep_provider_ddl_change'")" ]; then
    expect "a long request that is invalid is refused" \
        refused 1210 1 "SET GLOBAL wsrep_provider_options = CONCAT('ddl.change=', REPEAT('x', 200000))"
else
    must node_stop 2
    must node_start 2 --plugin-wsrep-provider=OFF
    expect "without the server's plugin, many children fit" made_by fenced "MODIFY n INT" "n. int"
    expect "but not with a long statement" ctl_exits 4 1 alter t.a "$(indexes p 1)" --method=online --dry-run
    expect "and the reason is named" ctl_said "with plugin-wsrep-provider=OFF"
fi
