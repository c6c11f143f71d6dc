# shellcheck shell=bash
# The default of a new column is instant with every function that all nodes compute alike, and gives them the same values
# whatever their settings and time zones are.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/alter.sh
. "$(dirname "$0")/lib/alter.sh"
test_begin
export TZ=CET-1CEST
must cluster_start 2

contents() { ask "$1" "SET time_zone = '+00:00'; SHOW CREATE TABLE t.a; SELECT * FROM t.a ORDER BY id" | cat -v; }
nodes_equal() { values_are '=' "$(contents 1)" "$(contents 2)"; }
# made_by METHOD CHANGE [OPTION...]
made_by() { ctl_exits 0 1 alter t.a "${@:2}" --json && ctl_json "j['method'] == '$1'" && nodes_equal; }
value_is() { values_are '=' "$2" "$(ask 2 "SELECT DISTINCT $1 FROM t.a")"; }

say "  every function of the server"
own='^(AES_..CRYPT|COMPRESS|CONNECTION_ID|CURRENT_(ROLE|USER)|DATABASE|DES_..CRYPT|ENCRYPT|KDF|PASSWORD|RAND|RANDOM_BYTES|SCHEMA|'
own+='(SESSION_|SYSTEM_)?USER|SYSDATE|SYS_GUID|UUID.*|VERSION|WSREP_LAST_.*)\('
must rows_table a 3
must eval "/usr/bin/python3 programs/alter_functions.py '$(node_dir 1)/sock' >'$LS_WORK/calls'"
never='^(NATURAL_SORT_KEY|UTC_TIMESTAMP)\(' # the server makes no instant change with these
mapfile -t alike < <(grep -vE -e "$own" -e "$never" "$LS_WORK/calls")
expect "there are over 200" test "${#alike[@]}" -gt 200

are_instant() {
    local call change='' count=0
    for call in "$@"; do change+="${change:+, }ADD c$((count++)) LONGBLOB DEFAULT ($call)"; done
    rows_table a 3 && made_by instant "$change" && return 0
    for call in "$@"; do ctl 1 alter t.a "ADD c LONGBLOB DEFAULT ($call)" --method=instant --dry-run >/dev/null || say "    $call"; done
    return 1
}
for ((i = 0; i < ${#alike[@]}; i += 60)); do
    expect "${alike[i]} and the next ones are instant" are_instant "${alike[@]:i:60}"
done
mapfile -t local_calls < <(grep -E "$own" "$LS_WORK/calls")
expect "over 10 depend on their node" test "${#local_calls[@]}" -gt 10
none_is_instant() {
    local call
    for call in "${local_calls[@]}"; do
        ctl_exits 4 1 alter t.a "ADD c LONGBLOB DEFAULT ($call)" --method=instant || return 1
    done
}
must rows_table a 3
expect "none that depends on its node is" none_is_instant
expect "the rest is fenced" made_by fenced "ADD c TEXT DEFAULT NATURAL_SORT_KEY(1), ADD u DATETIME DEFAULT UTC_TIMESTAMP()"

say "  settings that only the command's node has"
must sql 1 "SET GLOBAL div_precision_increment = 12, default_week_format = 1, time_zone = '+05:00', default_regex_flags = 'DOTALL'"
for method in instant fenced; do
    rebuild=
    [ "$method" = instant ] || rebuild=", MODIFY s TEXT"
    must rows_table a 3
    expect "$method: a division" made_by "$method" "ADD q VARCHAR(20) DEFAULT (1 / 3)$rebuild"
    expect "has that node's digits" value_is q 0.333333333333333333
    must rows_table a 3
    expect "$method: a week" made_by "$method" "ADD w INT DEFAULT WEEK(20080220)$rebuild"
    expect "is counted as there" value_is w 8
    must rows_table a 3
    expect "$method: a regular expression" made_by "$method" "ADD r INT DEFAULT ('a\\nb' REGEXP 'a.b')$rebuild"
    expect "has its flags" value_is r 1
    must rows_table a 3
    expect "$method: the local time" made_by "$method" "ADD d DATETIME DEFAULT NOW()$rebuild"
    must rows_table a 3
    expect "$method: a TIMESTAMP" made_by "$method" "ADD t TIMESTAMP DEFAULT '2030-01-01 05:00'$rebuild"
    expect "is read in its zone" value_is "UNIX_TIMESTAMP(t)" 1893456000
done
expect "so is a new default of one that exists" made_by instant "ALTER t SET DEFAULT '2031-01-01'"
expect "a default that reads it is not copied" made_by fenced "ADD d DATETIME DEFAULT (t)"
must sql 1 "SET GLOBAL time_zone = SYSTEM"

say "  the zones of the hosts"
restarts_in() { node_stop 2 && TZ=$1 node_start 2 && rows_table a 3; }
must restarts_in MEZ-1MESZ
expect "another name of the same zone is no obstacle" made_by fenced "ADD d DATETIME DEFAULT NOW(), MODIFY s TEXT"
expect "nor to an instant change" made_by instant "ADD e DATETIME DEFAULT NOW()"
must restarts_in CET-7CEST
expect "another zone of the same name is" ctl_exits 4 1 alter t.a "ADD d DATETIME DEFAULT NOW()"
expect "and its node is named" ctl_said "node2 does not show the local times"
expect "but not to a time without a zone" made_by instant "ADD t TIMESTAMP DEFAULT NOW(), ADD u BIGINT DEFAULT UNIX_TIMESTAMP()"

# other_zone CHANGE [OPTION...]
other_zone() { ctl_exits 4 1 alter t.a "$@" && ctl_said "does not show the local times"; }
expect "a TIME takes the local date" other_zone "ADD d DATETIME DEFAULT MAKETIME(1, 2, 3)"
expect "a bound of a partition is a local time" other_zone --method=copy \
    "PARTITION BY RANGE (id) (PARTITION p VALUES LESS THAN (UNIX_TIMESTAMP('2020-01-01')))"
must sql 2 "SET GLOBAL wsrep_desync = ON"
expect "a desynced node counts" other_zone "ADD d DATETIME DEFAULT NOW()"
must sql 2 "SET GLOBAL wsrep_desync = OFF"
must wait_until 60 node_is_synced 2
must sql 1 "SET time_zone = '+01:00'; SELECT NOW(); CREATE OR REPLACE TABLE t.a (id INT PRIMARY KEY, n INT, t TIMESTAMP NULL DEFAULT '2030-01-01')"
expect "a default that is repeated is read again" other_zone "MODIFY t TIMESTAMP NULL DEFAULT '2030-01-01' COMMENT 'x'"
expect "also in a copy" other_zone "MODIFY t TIMESTAMP NULL DEFAULT '2030-01-01', MODIFY n BIGINT"
expect "an index on that table is copied" ctl_exits 0 1 alter t.a "ADD INDEX (t)"
must sql 1 "SET GLOBAL wsrep_mode = REQUIRED_PRIMARY_KEY"
expect "but not from the text of its definition" other_zone "MODIFY n BIGINT"
must sql 1 "SET GLOBAL wsrep_mode = ''"

must sql 1 "CREATE OR REPLACE TABLE t.a (id INT PRIMARY KEY, t TIMESTAMP NULL, d DATE AS (DATE(t)) STORED)"
expect "a stored local date is not copied" ctl_exits 4 1 alter t.a "ADD UNIQUE (t)" --method=copy
expect "which is the reason" ctl_said "other settings than their writers"

must node_stop 1
must eval "TZ=Europe/Moscow node_start 1"
must restarts_in Europe/Istanbul
expect "zones that differ only in the past" other_zone "ADD t TIMESTAMP DEFAULT '2012-01-01'"
