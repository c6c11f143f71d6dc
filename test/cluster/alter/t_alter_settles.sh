# shellcheck shell=bash
# An online or fenced change ends without lockstepctl alter, a node that was down follows it by IST, and all binary logs have
# its statement once, under one GTID.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/ctl.sh
. "$(dirname "$0")/ctl.sh"
# shellcheck source=test/cluster/alter.sh
. "$(dirname "$0")/alter.sh"
test_begin
NODE_CNF=$(printf '%s\n' log-bin=bin log-slave-updates wsrep-gtid-mode=ON wsrep-gtid-domain-id=7 note-verbosity=)
must cluster_prepare 3
must node_start 1 --wsrep-new-cluster --server-id=1 --gtid-domain-id=71
for i in 2 3; do node_launch "$i" --server-id="$i" --gtid-domain-id="7$i"; done
for i in 2 3; do must node_wait "$i"; done
must rows_table a 100

# logged NODE TEXT: the GTID of each statement with this text in the node's binary logs.
logged() {
    local file
    for file in $(sql "$1" "SHOW BINARY LOGS" | cut -f 1); do sql "$1" "SHOW BINLOG EVENTS IN '$file'"; done |
        awk -F '\t' -v text="$2" '$3 == "Gtid" { gtid = $6 } $3 == "Query" && index($6, text) { print gtid }'
}
# all_have REGEX TEXT: all nodes have such a definition, the same rows, and the statement with this text under one GTID.
all_have() {
    local i
    wait_until 60 no_change_open 1 2 3 && defined 1 t.a "$1" && defined_alike t.a 1 2 3 && sql 2 "UPDATE t.a SET n = n + 1" &&
        tables_equal "1 2 3" t.a && [[ $(logged 1 "$2") =~ ^GTID\ 7-1-[0-9]+$ ]] || return 1
    for i in 2 3; do
        values_are '=' "$(logged 1 "$2")" "$(logged "$i" "$2")" &&
            values_are '=' "$(ask 1 "SELECT WSREP_LAST_SEEN_GTID()")" "$(ask "$i" "SELECT WSREP_LAST_SEEN_GTID()")" || return 1
    done
}

must ctl_exits 0 2 alter t.a "ADD INDEX by_n (n)" --method=online
expect "an online change has one GTID" all_have by_n "INDEX by_n"

must node_stop 3
expect "an index is built while a node is down" ctl_exits 0 1 alter t.a "ADD INDEX by_s (s)" --method=online
must sql 1 "DELETE FROM t.a WHERE id > 90"
expect "and a fenced change is made" ctl_exits 0 1 alter t.a "MODIFY n FLOAT, ADD at DATETIME(6) DEFAULT NOW(6), ADD k INT AUTO_INCREMENT UNIQUE"
must sql 1 "INSERT INTO t.a (id, n) VALUES (1000, 1.5)"
log_mark 3
must node_start 3 --server-id=3 --gtid-domain-id=73
expect "the node returns by IST" came_back_by_ist 3
expect "with the index" all_have by_s "INDEX by_s"
expect "and the same new values" all_have 'n. float' "n FLOAT"

log_mark 1 2 3
must alter_until "ddl.change.*start," 1 1 t.a "MODIFY n DOUBLE"
expect "a fence stands" refused 1213 2 "UPDATE t.a SET n = 0"
must alter_signal KILL
must alter_ends 137
expect "and goes when the command is killed" wait_until 60 no_change_open 1 2 3
expect "with the table unchanged" all_have 'n. float' "n FLOAT"
expect_silent "and nothing in the binary log" logged 1 "n DOUBLE"

must alter_until "ddl.change.*fenced," 1 1 t.a "MODIFY n DOUBLE"
# The first worker sends the record, and may be any node's.
for i in 1 2 3; do sql "$i" "SELECT CONCAT(VARIABLE_VALUE, ' $i') FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME = 'wsrep_gcomm_uuid'"; done |
    sort | tail -n 1 >"$LS_WORK/last"
must sql "$(cut -d ' ' -f 2 "$LS_WORK/last")" "SET @id = IS_USED_LOCK('lockstepctl alter'); KILL @id"
must alter_signal CONT
expect "no statement begins if a node has lost its session" alter_ends 3
expect "and that fence goes too" all_have 'n. float' "n FLOAT"

session_open reader 3
must session reader "BEGIN; SELECT COUNT(*) FROM t.a"
alter_launch 1 t.a "MODIFY n DOUBLE"
must wait_until 60 alter_says "keeps the table open"
must wait_until 60 defined 2 t.a 'n. double'
must alter_signal KILL
must alter_ends 137
expect "if some nodes had made the change, the other one follows" all_have 'n. double' "n DOUBLE"
expect "at the end of the change" log_adds 3 "Altering t.a, as the other nodes have done"
session_close reader
expect "no node has left" eval 'cluster_has_size 1 3 && came_back_by_ist 1 2 3'
