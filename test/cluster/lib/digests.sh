# shellcheck shell=bash
# The comparison of definitions after DDL. The nodes need the status plugin.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"

has_compared() { [ "$(status "$1" lockstep_ddl_compared)" -ge "$2" ]; }

# differences NODE: "object on node" for each, separated by "; ", or "none".
differences() {
    status "$1" lockstep_ddl_differences | sed 's/\\\\/\\/g' | python3 -c 'import json, sys
print("; ".join(sorted(d["object"] + " on " + d["node"] for d in json.load(sys.stdin))) or "none")'
}

# verdict NODE: the same, once the node has compared all statements so far.
verdict() {
    local seqno
    sql "$1" "SET wsrep_sync_wait = 15; DO 1; SELECT 1" >/dev/null && seqno=$(status "$1" wsrep_last_committed) &&
        wait_until 60 has_compared "$1" "$seqno" && differences "$1"
}

shows() { [ "$(differences "$1")" = "$2" ]; }

# all_show TEXT [NODE...]: within a minute.
all_show() {
    local node nodes=${*:2}
    for node in ${nodes:-1 2 3}; do
        wait_until 60 shows "$node" "$1" || { say "    node$node shows $(differences "$node")" && return 1; }
    done
}

# alone NODE STATEMENT: on that node only, after all that was replicated.
alone() { sql "$1" "SET wsrep_sync_wait = 15; SELECT 1 INTO @synced; SET wsrep_on = OFF; $2"; }

# A verdict that is corrected later would have raised an alarm too.
never_alarmed() { ! log_says "$1" "The definition of .* differs on node"; }

# run_ordinary NODE: each statement of power_sweep.cases.
run_ordinary() {
    local setup statement rows="(1, 1), (2, 2), (3, 3), (7, 7), (12, 12), (15, 15)" table text
    local -A kind=([i]="" [m]="ENGINE=MyISAM" [a]="ENGINE=Aria"
        [p]="PARTITION BY RANGE (id) (PARTITION p0 VALUES LESS THAN (10), PARTITION p1 VALUES LESS THAN (200))")
    local n=0
    while IFS='|' read -r _ setup statement; do
        # Each case has names of its own, so that one verdict covers all and no case hides another.
        n=$((n + 1)) text="CREATE DATABASE d$n; USE d$n;"
        for table in i m a p; do
            [[ "$setup $statement " =~ [\ \(]${table}[\ ,\;\)] ]] || continue
            text+="CREATE TABLE $table (id INT PRIMARY KEY, v INT) ${kind[$table]}; INSERT INTO $table VALUES $rows;"
        done
        [[ "$setup $statement" != *" t."[kp]* ]] || text+="CREATE TABLE tk (k VARCHAR(40) PRIMARY KEY);
            CREATE TABLE tp (k VARCHAR(40) PRIMARY KEY)
            PARTITION BY RANGE COLUMNS (k) (PARTITION p0 VALUES LESS THAN ('b-5'), PARTITION p1 VALUES LESS THAN ('z'));"
        text+=$(sed -E "s/ t\.([kp])/ t\1/g; s/\b(USER|ROLE|SERVER|TO|FROM|FOR|GRANT|REVOKE|DATABASE|ON) ([urvsd])\b/\1 \2$n/g
            s/\b(DATABASE|TO|TABLE) e\b/\1 e$n/g; s/PROCEDURE e\./PROCEDURE e$n./; s|@ROWS@|$LS_WORK/rows|" <<<"$setup; $statement")
        must sql "$1" "${text//; ;/;}" >/dev/null
    done < <(grep '^[a-z]' lib/power_sweep.cases)
}

# What those statements need. Call it after with_plugin, and before the nodes start.
prepare_ordinary() {
    cp -s /usr/lib/mysql/plugin/ha_blackhole.so "$LS_WORK/plugins" &&
        gcc -shared -fPIC -o "$LS_WORK/plugins/udf.so" shims/udf.c || return 1
    printf '100\t1\n101\t2\n' >"$LS_WORK/rows"
    other_engines keep
    NODE_CNF+="
wsrep-mode=REPLICATE_MYISAM,REPLICATE_ARIA"
}
