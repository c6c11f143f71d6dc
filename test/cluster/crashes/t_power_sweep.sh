# shellcheck shell=bash
# A power cut after each kind of statement that the server replicates, under writers. Afterwards every node has the definitions,
# accounts and rows of a stand-alone server that ran the same statements and kept its power, and every acknowledged row.
#   SWEEP         a number of statements of power_sweep.cases (3), "all", or their names
#   SWEEP_CUTS    some of all.now all.later one.now one.later for each statement; by default the seed picks one
#   SWEEP_SEED    repeats the choices of a run (1)
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
has_patches || : "${SWEEP:=alter_table.instant create_user truncate}" # such a node refuses the cases on MyISAM and Aria
: "${SWEEP:=3}" "${SWEEP_SEED:=1}"
CUTS=(all.now all.later one.now one.later)
MODEL=4
other_engines keep
test_begin
must mkdir "$LS_WORK/plugins"
must cp -s /usr/lib/mysql/plugin/*.so "$LS_WORK/plugins"
has_patches || must install -m 644 "$(installed_plugins)/lockstep_status.so" "$LS_WORK/plugins"
must gcc -shared -fPIC -o "$LS_WORK/plugins/udf.so" shims/udf.c
printf '100\t1\n101\t2\n' >"$LS_WORK/rows"
NODE_CNF="plugin-dir=$LS_WORK/plugins
wsrep-mode=REPLICATE_MYISAM,REPLICATE_ARIA"
must cluster_start_on_disks 3 1500
must node_prepare $MODEL
node_launch $MODEL --wsrep-on=OFF
must wait_until 60 test -S "$(node_dir $MODEL)/sock"

declare -A SETUP STATEMENT
while IFS='|' read -r name setup statement; do
    SETUP[${name% }]=$setup STATEMENT[${name% }]=${statement//@ROWS@/$LS_WORK/rows}
done < <(grep '^[a-z]' lib/power_sweep.cases)

commands_without_case() {
    sql 1 "SHOW STATUS LIKE 'Com\\_%'" | sed 's/^Com_//; s/\t.*//' |
        grep -vxf <(printf '%s\n' "${!STATEMENT[@]}" | cut -d . -f 1 && sed -n 's/^- //p' lib/power_sweep.cases | tr ' ' '\n')
    [ "${PIPESTATUS[0]}" = 0 ]
}
expect_silent "the cases cover the server's commands" commands_without_case

# prepare NODE NAME: only the tables that the case names, because each takes several syncs.
prepare() {
    local table text="" rows="(1, 1), (2, 2), (3, 3), (7, 7), (12, 12), (15, 15)"
    local -A kind=([i]="" [m]="ENGINE=MyISAM" [a]="ENGINE=Aria"
        [p]="PARTITION BY RANGE (id) (PARTITION p0 VALUES LESS THAN (10), PARTITION p1 VALUES LESS THAN (200))")
    for table in i m a p; do
        [[ "${SETUP[$2]} ${STATEMENT[$2]} " =~ [\ \(]${table}[\ ,\;\)] ]] || continue
        text+="CREATE TABLE $table (id INT PRIMARY KEY, v INT) ${kind[$table]}; INSERT INTO $table VALUES $rows;"
    done
    sql "$1" "SET foreign_key_checks = 0; DROP USER IF EXISTS u, v; DROP ROLE IF EXISTS r; DROP SERVER IF EXISTS s; DROP DATABASE IF EXISTS e;
        UNINSTALL SONAME IF EXISTS 'ha_blackhole'; CREATE OR REPLACE DATABASE d; CREATE OR REPLACE DATABASE t; USE d;
        DROP FUNCTION IF EXISTS answer; CREATE TABLE t.k (k VARCHAR(40) PRIMARY KEY);
        CREATE TABLE t.p (k VARCHAR(40) PRIMARY KEY)
            PARTITION BY RANGE COLUMNS (k) (PARTITION p0 VALUES LESS THAN ('b-5'), PARTITION p1 VALUES LESS THAN ('z'));
        $text ${SETUP[$2]}"
}

# state NODE: all but the writers' rows. An event is enabled only on the node that made it.
state() {
    local databases
    mapfile -t databases < <(sql "$1" "SET wsrep_sync_wait = 15; SHOW DATABASES LIKE '_'")
    mariadb-dump --no-defaults --user=root --socket="$(node_dir "$1")/sock" --compact --skip-lock-tables --order-by-primary \
        --routines --events --ignore-table-data=t.k --ignore-table-data=t.p --databases "${databases[@]}" |
        sed 's/DISABLE ON SLAVE/ENABLE/'
    [ "${PIPESTATUS[0]}" = 0 ] || return 1
    sql "$1" "USE mysql; SELECT user, host, JSON_REMOVE(priv, '\$.password_last_changed') FROM global_priv; SELECT * FROM db;
        SELECT user, table_name, table_priv FROM tables_priv; SELECT user, column_name, column_priv FROM columns_priv;
        SELECT * FROM roles_mapping; SELECT * FROM servers; SELECT * FROM plugin; SELECT * FROM func;
        SELECT * FROM table_stats WHERE db_name = 'd'" | sort
    [ "${PIPESTATUS[0]}" = 0 ]
}

is_as_model() { state "$1" >"$LS_WORK/state" && diff "$LS_WORK/model" "$LS_WORK/state"; }
has_rows() { [ "$(load_count a)" -gt 0 ] && [ "$(load_count b)" -gt 0 ]; }

# run_model NAME: also proves that the statement is the command that it is listed as.
run_model() {
    prepare $MODEL "$1" && sql $MODEL "USE d; ${STATEMENT[$1]#*fragment_size = 200;}; SHOW STATUS LIKE 'Com_${1%.*}'" >"$LS_WORK/count" &&
        [ "$(tail -n 1 "$LS_WORK/count" | cut -f 2)" -gt 0 ] && state $MODEL >"$LS_WORK/model"
}

# round NAME CUT. At once the origin is the node that counts the statement as durable; later an applier does too.
round() {
    local origin=$((RANDOM % 3 + 1)) victims=(1 2 3) i
    local applier=$((origin % 3 + 1))
    [ "$2" != one.now ] || victims=("$origin")
    [ "$2" != one.later ] || victims=("$applier")
    must prepare $origin "$1"
    must tables_equal $applier t.p
    load_start a $origin t.k
    load_start b $applier t.p
    must wait_until 60 has_rows
    expect "$1, $2: the statement succeeds" sql $origin "USE d; ${STATEMENT[$1]}"
    [[ $2 = *.now ]] || sleep 2
    must power_cut "${victims[@]}"
    load_stop a
    load_stop b
    for i in "${victims[@]}"; do node_launch "$i"; done
    for i in 1 2 3; do must node_wait "$i" 180; done
    for i in 1 2 3; do expect "$1, $2: node$i is as the stand-alone server" is_as_model "$i"; done
    expect "$1, $2: the writers' rows are equal" tables_equal "1 2 3" t.k t.p
    expect "$1, $2: the origin's acknowledged rows are there" nothing_lost a 1 t.k
    expect "$1, $2: so are an applier's" nothing_lost b 1 t.p
    [ "$1" != create_udf ] || for i in 1 2 3; do must sql "$i" "USE d; DROP FUNCTION IF EXISTS answer"; done # without patches it is not replicated
}

RANDOM=$SWEEP_SEED
say "  SWEEP_SEED=$SWEEP_SEED"
mapfile -t all < <(printf '%s\n' "${!STATEMENT[@]}" | LC_ALL=C sort)
names=()
case $SWEEP in
all) names=("${all[@]}") ;;
[0-9]*) for _ in $(seq "$SWEEP"); do names+=("${all[RANDOM % ${#all[@]}]}"); done ;;
*) read -ra names <<<"$SWEEP" ;;
esac
for name in "${names[@]}"; do
    expect "$name runs on the stand-alone server" run_model "$name"
    for cut in ${SWEEP_CUTS:-${CUTS[RANDOM % ${#CUTS[@]}]}}; do round "$name" "$cut"; done
done
