# Real MariaDB servers for the demo and the tests: data directories, start, stop, kill, questions.
#
# work_begin           makes LS_WORK (outside the checkout, owned by user mysql) and takes ports
# node_prepare I       data directory and configuration of node I (1..9)
# node_start I [ARG..] starts it and waits until it is synced; node_launch does not wait
# node_stop I          asks it to end and waits; node_kill I is kill -9
# sql I STATEMENT      rows of an answer, tab separated; status I NAME, gvar I NAME
# work_end             ends what this script started, by its own ids, and removes LS_WORK
#
# Settings: PROVIDER (library under test), SST (rsync), THREADS (appliers), CLUSTER (name),
# NODE_OPTIONS (added to wsrep_provider_options), NODE_CNF (lines for [mysqld]), NODE_PRELOAD (a library
# to load first), NODES (addresses named in the cluster address), PROFILE (profile.sh), LS_WORK_PARENT (/var/tmp).

: "${PROVIDER:=$LS_ROOT/build/liblockstep.so}"
: "${SST:=rsync}"
: "${THREADS:=$(sed -n 's/^wsrep_slave_threads=//p' "$LS_ROOT/scripts/lib/init.cnf")}"
: "${READ_WAIT:=yes}" # no: without wsrep_sync_wait=1
: "${CLUSTER:=lockstep_test}"
: "${NODES:=3}"
: "${NODE_OPTIONS:=}"
: "${NODE_CNF:=}"
: "${START_TIMEOUT:=60}"

LS_WORK=
declare -A LS_PID=()

# Node I of 1..5 has a row of ten ports; HAProxy has the sixth row. With LS_OWN_PORTS each has the ports
# that everybody knows, for nodes in network namespaces of their own.
port_of() { echo "$((LS_PORT_BASE + $1 * 10 - 10 + $2))"; }
node_port() { if [ -n "${LS_OWN_PORTS:-}" ]; then echo 3306; else port_of "$1" 0; fi; }
node_group_port() { if [ -n "${LS_OWN_PORTS:-}" ]; then echo 4567; else port_of "$1" 1; fi; }
node_ist_port() { if [ -n "${LS_OWN_PORTS:-}" ]; then echo 4568; else port_of "$1" 2; fi; }
node_sst_port() { if [ -n "${LS_OWN_PORTS:-}" ]; then echo 4444; else port_of "$1" 3; fi; }
node_health_port() { if [ -n "${LS_OWN_PORTS:-}" ]; then echo 9200; else port_of "$1" 4; fi; }
node_agent_port() { if [ -n "${LS_OWN_PORTS:-}" ]; then echo 9201; else port_of "$1" 5; fi; }
node_host() { echo "${LS_HOST[$1]:-127.0.0.1}"; }
node_dir() { echo "$LS_WORK/n$1"; }
node_log() { echo "$LS_WORK/n$1/error.log"; }
# log_segments DIR: the paths of the write-set log's segments, oldest first. identity_file DIR: that of the identity file.
# Released builds end these names in .log; this one ends them in .sst, and keeps the old names as links.
log_segments() { find "$1" -maxdepth 1 -type f -regex '.*/lockstep-[0-9]+\.\(sst\|log\)' | sort; }
identity_file() { if [ -e "$1/lockstep-identity.sst" ] || [ ! -e "$1/lockstep-identity.log" ]; then echo "$1/lockstep-identity.sst"; else echo "$1/lockstep-identity.log"; fi; }
node_pid() { echo "${LS_PID[$1]:-}"; }
node_alive() { [ -n "${LS_PID[$1]:-}" ] && pid_alive "${LS_PID[$1]}"; }

# as_server COMMAND...: as user mysql when we are root, else as ourselves, in the network namespace
# named by LS_IN_SPACE if any, on the rebooted machine LS_IN_BOOT if any (disk.sh). Replaces this
# process.
as_server() {
    if [ "$(id -u)" = 0 ]; then
        exec ${LS_IN_SPACE:+nsenter "--net=/run/netns/$LS_IN_SPACE"} \
            ${LS_IN_BOOT:+unshare --mount --propagation unchanged "$LS_ROOT/scripts/lib/rebooted" "$LS_IN_BOOT"} \
            setpriv --reuid=mysql --regid=mysql --init-groups --no-new-privs "$@"
    fi
    exec "$@"
}

server_owns() {
    [ "$(id -u)" != 0 ] || chown -R mysql:mysql "$@"
}

# The template is made once a machine, server version and set of accounts, and copied for every node.
template_dir() {
    local accounts
    accounts=$(profile_accounts)
    [ -z "$accounts" ] || accounts=.$(cksum <<<"$accounts" | cut -d ' ' -f 1)
    echo "/var/tmp/lockstep-template.$(id -u).$(mariadbd --version | sed -n 's/.*Ver \([0-9.]*\).*/\1/p')$accounts"
}

# A starting server deletes all temporary tables in its tmpdir, also those of a test beside this one.
template_make() {
    local final dir
    final=$(template_dir)
    [ -f "$final/complete" ] && [ -O "$final/complete" ] && return 0
    dir=$(mktemp -d /var/tmp/lockstep-template.XXXXXX) || return 1
    chmod 755 "$dir"
    mkdir "$dir/data"
    server_owns "$dir"
    if ! (cd "$dir" && as_server mariadb-install-db --no-defaults --datadir="$dir/data" --tmpdir="$dir" \
        --auth-root-authentication-method=normal --skip-test-db \
        --innodb-log-file-size=16M) >"$dir/log" 2>&1 ||
        ! (cd "$dir" && as_server mariadbd --no-defaults --datadir="$dir/data" --tmpdir="$dir" --bootstrap \
            --innodb-log-file-size=16M) >>"$dir/log" 2>&1 <<SQL; then
FLUSH PRIVILEGES;
CREATE USER haproxy_check@'%';
CREATE USER app@'%';
GRANT ALL ON *.* TO app@'%' WITH GRANT OPTION;
$(profile_accounts)
SQL
        tail -n 20 "$dir/log" >&2
        warn "cannot make a data directory in $dir"
        return 1
    fi
    [ "$(id -u)" != 0 ] || chown root:root "$dir"
    touch "$dir/complete"
    # Somebody else may have been quicker; his is as good.
    mv -T "$dir" "$final" 2>/dev/null || rm -rf "$dir"
    [ -f "$final/complete" ]
}

work_begin() {
    need mariadbd mariadb mariadb-install-db setpriv flock
    [ -r "$PROVIDER" ] || die "no provider at $PROVIDER (scripts/build makes build/liblockstep.so)"
    LS_WORK=$(mktemp -d "${LS_WORK_PARENT:-/var/tmp}/lockstep.XXXXXX") || return 1
    trap 'work_end' EXIT
    trap 'exit 130' INT
    trap 'exit 143' TERM
    chmod 755 "$LS_WORK"
    cp "$PROVIDER" "$LS_WORK/provider.so" && chmod 644 "$LS_WORK/provider.so"
    mkdir "$LS_WORK/tmp" "$LS_WORK/machine"
    # An rsync donor runs sync, which would save the unsynced files of all nodes and tests from a power cut.
    printf '#!/bin/sh\nexec /bin/sync -f .\n' >"$LS_WORK/machine/sync" && chmod 755 "$LS_WORK/machine/sync"
    # The server puts /usr/bin first in PATH, so its scripts learn of that folder by BASH_ENV. cluster_launch installs local_sst.
    cat >"$LS_WORK/machine/env" <<SH
PATH=$LS_WORK/machine:\$PATH
[[ \$0 != */wsrep_sst_rsync || ! -e $LS_WORK/machine/local_sst ]] || exec local_sst "\$@"
SH
    server_owns "$LS_WORK"
    ports_take && profile_begin && template_make
}

work_end() {
    local pid
    trap - EXIT
    disks_thaw
    for pid in "${LS_PID[@]}"; do
        server_end_session "$pid"
    done
    spaces_end
    disks_end
    [ -z "$LS_WORK" ] || [ -n "${LS_KEEP:-}" ] || rm -rf "$LS_WORK"
}

# Every server leads a session of its own, so its state transfer scripts end with it.
server_end_session() {
    pkill -KILL -s "$1" 2>/dev/null
    wait_until 10 eval "! pid_alive $1"
}

cluster_address() {
    local i list=
    for i in $(seq "$NODES"); do
        list="$list${list:+,}$(node_host "$i"):$(node_group_port "$i")"
    done
    echo "gcomm://$list"
}

# init_settings NODE: the lines of init.cnf that `init` would write for it. An SST by mysqldump fails with wsrep_sync_wait.
init_settings() {
    local omitted=wsrep_slave_threads
    [[ $READ_WAIT = yes && ${LOCKSTEP_SERVER_PATCHES:-} != no && $NODE_OPTIONS != *server.patches=no* && $SST != mysqldump &&
        $PROVIDER != *libgalera* ]] || omitted+='|wsrep_sync_wait'
    ! grep -qE '^log[-_]bin *(=|$)' <<<"$(profile_settings "$1")"$'\n'"$NODE_CNF" || omitted+='|log_bin_trust_function_creators'
    sed -E "/^(#|$omitted)/d; s/_/-/g" "$LS_ROOT/scripts/lib/init.cnf"
}

# Prints a plugin directory as the package leaves it: the server's plugins, and this build's.
installed_plugins() {
    local dir=$LS_WORK/installed-plugins own
    own=$(dirname "$PROVIDER")/lockstep_status.so
    grep -qs lockstep_guard "$own" || own=$LS_ROOT/build/lockstep_status.so
    if [ ! -d "$dir" ]; then
        mkdir -m 755 "$dir" && ln -s /usr/lib/mysql/plugin/* "$dir/"
        install -m 644 "$own" "$dir/"
    fi
    echo "$dir"
}

# Prints what init adds for a server without patches, which also needs the status plugin's file. LS_NO_BINLOG=yes leaves the former out.
unpatched_settings() {
    local mode=${LOCKSTEP_SERVER_PATCHES:-auto}
    [[ ! $NODE_OPTIONS =~ server\.patches=(yes|no) ]] || mode=${BASH_REMATCH[1]}
    [[ $mode != auto || $(mariadbd --version) =~ Ver\ (10\.11|11\.4|11\.8|12\.3)\. ]] || mode=no
    [[ $mode != no ]] || echo "plugin-dir=$(installed_plugins)"
    [[ $mode != no || -n ${LS_NO_BINLOG:-} ]] || sed '/^#/d; s/_/-/g' "$LS_ROOT/scripts/lib/unpatched.cnf"
}

# node_configure I: writes its my.cnf again (data stays), for tests that change a setting.
# With the plugin wsrep-provider, which MariaDB 11 has, wsrep_provider_options could not be set at run time.
node_configure() {
    local i=$1 dir group host bind
    dir=$(node_dir "$i")
    group=$(node_group_port "$i")
    host=$(node_host "$i")
    bind=${LS_OWN_PORTS:+0.0.0.0} # an address that moves belongs to nobody at the start
    bind=${bind:-$host}
    mkdir -p "$LS_WORK/tmpdir$i" && server_owns "$LS_WORK/tmpdir$i" # not shared: see template_make
    cat >"$dir/my.cnf" <<CNF
[mysqld]
datadir=$dir/data
tmpdir=$LS_WORK/tmpdir$i
socket=$dir/sock
pid-file=$dir/pid
log-error=$dir/error.log
port=$(node_port "$i")
bind-address=$bind
skip-name-resolve
core-file
max-connections=300
performance-schema=OFF
innodb-log-file-size=16M
innodb-buffer-pool-size=64M
$(init_settings "$i")
$(unpatched_settings)
loose-plugin-wsrep-provider=OFF
wsrep-provider=$LS_WORK/provider.so
wsrep-cluster-name=$CLUSTER
wsrep-cluster-address=$(cluster_address)
wsrep-node-name=node$i
wsrep-node-address=$host:$group
wsrep-node-incoming-address=$host:$(node_port "$i")
wsrep-provider-options="base_port=$group;gmcast.listen_addr=tcp://$host:$group;ist.recv_addr=$host:$(node_ist_port "$i");gcache.size=64M;${LS_PLUGIN:+writer.disabled_file=$LS_WORK/disabled$i;}$(profile_options "$NODE_OPTIONS")"
wsrep-slave-threads=$THREADS
wsrep-sst-method=$SST
wsrep-sst-auth=$(profile_sst_auth)
wsrep-sst-receive-address=$host:$(node_sst_port "$i")
$(profile_settings "$i")
$NODE_CNF
$(profile_groups "$i")
[sst]
ssl-mode=DISABLED
CNF
}

node_prepare() {
    local dir
    dir=$(node_dir "$1")
    mkdir -p "$dir"
    cp -a --reflink=auto "$(template_dir)/data" "$dir/data" || return 1
    node_configure "$1"
    : >"$dir/error.log"
    server_owns "$dir"
}

# An address or undefined-behaviour sanitizer in the provider wants its runtime loaded first. That also holds while a test
# runs an earlier release, because a restore then loads PROVIDER.
sanitizer_preload() {
    local kind libraries
    libraries=$(ldd "$LS_WORK/provider.so" "$PROVIDER" 2>/dev/null) || true
    for kind in asan tsan; do
        if [[ $libraries = *"lib$kind"* ]]; then
            gcc -print-file-name="lib$kind.so"
            [ -f "$LS_WORK/no_catalogs.so" ] ||
                gcc -shared -fPIC -o "$LS_WORK/no_catalogs.so" "$LS_ROOT/test/cluster/no_catalogs.c"
            echo "$LS_WORK/no_catalogs.so"
        fi
    done
}

# tool_preload LIBRARY: the LD_PRELOAD that loads it into one of our programs, after a sanitizer's runtime.
tool_preload() { { sanitizer_preload && echo "$1"; } | paste -sd :; }

server_loader() { ldd "$(command -v mariadbd)" | grep -o '/[^ ]*/ld-linux[^ ]*'; }

# Sets `program` to what runs a server with what it needs preloaded. By the loader and not by LD_PRELOAD, which
# state transfer scripts would inherit: ps hangs with it. The profile's library alone does them no harm.
server_program() {
    local preload slow
    slow=$(profile_preload)
    # shellcheck disable=SC2046,SC2116,SC2086 # names separated by blanks
    preload=$(echo $(sanitizer_preload) ${NODE_PRELOAD:-})
    program=(mariadbd)
    [ -z "$slow" ] || program=(env "LD_PRELOAD=$slow" "$(command -v mariadbd)")
    [ -z "$preload" ] || program=(env ASAN_OPTIONS=detect_leaks=0:abort_on_error=1
        "$(server_loader)" --preload "$preload${slow:+ $slow}" --argv0 mariadbd "$(command -v mariadbd)")
}

# Prints what stands for mariadbd-safe: itself, or where something has to be preloaded, a script that has it start such a server.
safe_program() {
    local dir=$LS_WORK/safe program
    server_program
    [ "${program[0]}" != mariadbd ] || { command -v mariadbd-safe && return; }
    mkdir -p "$dir"
    printf '#!/bin/sh\nexec %s "$@"\n' "${program[*]@Q}" >"$dir/mariadbd"
    printf '#!/bin/sh\nexec %s "$@" --ledir=%s\n' "$(command -v mariadbd-safe)" "$dir" >"$dir/mariadbd-safe"
    chmod -R 755 "$dir"
    echo "$dir/mariadbd-safe"
}

# server_path: the PATH for a program that starts a server by name, so that it finds safe_program's stand-ins.
server_path() {
    [ -z "$(sanitizer_preload)" ] || printf '%s:' "$(dirname "$(safe_program)")"
    echo "$PATH"
}

# As the unit file of the distribution does: ask the storage engine where it stands, and say so. That run may never end
# (docs/reference/server-faults.md), which is after the position was told.
node_recovered_position() {
    local dir log program pid
    dir=$(node_dir "$1")
    [ -f "$dir/started" ] || return 0
    log=$dir/recover.log
    rm -f "$log"
    server_program
    (cd "$dir/data" && as_server "${program[@]}" --defaults-file="$dir/my.cnf" --log-error="$log" \
        --wsrep-recover --skip-networking) >/dev/null 2>&1 &
    pid=$!
    disown "$pid"
    wait_until 60 eval "! pid_alive $pid || grep -qs 'WSREP: Recovered position:' '$log'"
    wait_until 5 eval "! pid_alive $pid" || kill -KILL "$pid"
    sed -n 's/.*WSREP: Recovered position:[[:space:]]*\([^ ,]*\).*/\1/p' "$log" | tail -n 1
}

node_launch() {
    local i=$1 dir position program
    shift
    dir=$(node_dir "$i")
    position=$(node_recovered_position "$i")
    server_program
    : >"$dir/started"
    (
        cd "$dir/data" || exit 1
        ulimit -c unlimited
        unset MYSQL_PWD
        BASH_ENV=$LS_WORK/machine/env LS_IN_SPACE=${LS_SPACE[$i]:-} LS_IN_BOOT=${LS_BOOT[$i]:-} \
            as_server setsid "${program[@]}" --defaults-file="$dir/my.cnf" \
            ${position:+--wsrep-start-position="$position"} "$@" 9>&- >>"$dir/output" 2>&1
    ) &
    LS_PID[$i]=$!
    disown $! # the shell need not report how it ended
}

# As a member. One that is out of rotation shows "Joined: REASON".
node_is_synced() {
    [ "$(sql "$1" "SELECT IF(VARIABLE_VALUE LIKE 'Joined:%', 'Synced', VARIABLE_VALUE) FROM information_schema.GLOBAL_STATUS
        WHERE VARIABLE_NAME IN ('wsrep_local_state_comment','wsrep_ready') ORDER BY 1" 2>/dev/null |
        tr '\n' ' ')" = "ON Synced " ]
}

# A server makes its socket late in its start, after an SST. Until then a client would only cost CPU time.
node_is_up_or_dead() {
    ! node_alive "$1" || { [ "$LS_WORK/n$1/sock" -nt "$LS_WORK/n$1/started" ] && node_is_synced "$1"; }
}

# node_wait I [SECONDS]: until it is synced; a server that ended or never came shows its log.
node_wait() {
    wait_until "${2:-$START_TIMEOUT}" node_is_up_or_dead "$1" && node_alive "$1" && return 0
    if node_alive "$1"; then
        warn "node$1 is not synced after ${2:-$START_TIMEOUT} s; the end of its error log:"
    else
        warn "node$1 ended while it started; the end of its error log:"
    fi
    tail -n 25 "$(node_log "$1")" | sed "s/^/  node$1| /" >&2
    return 1
}

node_start() {
    local i=$1
    node_launch "$@"
    node_wait "$i" || return 1
    [[ $* != *--wsrep-new-cluster* ]] || profile_bootstrapped "$i"
}

# node_stop I [SECONDS]: a graceful end.
node_stop() {
    local i=$1 pid=${LS_PID[$1]:-}
    [ -n "$pid" ] || return 0
    kill -TERM "$pid" 2>/dev/null
    if ! wait_until "${2:-60}" node_is_dead "$i"; then
        warn "node$i did not end within ${2:-60} s; the end of its error log:"
        tail -n 25 "$(node_log "$i")" | sed "s/^/  node$i| /" >&2
        node_kill "$i"
        return 1
    fi
    unset "LS_PID[$i]"
}

node_is_dead() { ! node_alive "$1"; }

node_kill() {
    [ -n "${LS_PID[$1]:-}" ] || return 0
    server_end_session "${LS_PID[$1]}"
    unset "LS_PID[$1]"
}

# node_wipe I: the node lost its disk.
node_wipe() {
    node_kill "$1"
    rm -rf "$(node_dir "$1")"
    node_prepare "$1"
}

# node_backup I DIR [ARG...]: a prepared backup by mariabackup. With --no-defaults the prepare step would not read the
# backup's own option file, which names the plugins for encrypted and compressed tables.
node_backup() {
    local dir
    dir=$(node_dir "$1")
    { mariabackup --no-defaults --backup --target-dir="$2" --user=root --socket="$dir/sock" --datadir="$dir/data" "${@:3}" &&
        mariabackup --prepare --target-dir="$2"; } >"$LS_WORK/backup.log" 2>&1 && return 0
    tail -n 20 "$LS_WORK/backup.log" >&2
    return 1
}

# client I ARG...: the command line client, as root through the socket; ready for a here document. It uses TLS only as another
# user or by another way, because loading the machine's CAs takes it ten times as long as a query.
client() {
    local i=$1 plain=--skip-ssl
    shift
    [[ ! " $*" =~ \ -(u|h|P|-user|-host|-port|-protocol|-ssl) ]] || plain=
    mariadb --no-defaults --user=root --socket="$LS_WORK/n$i/sock" --connect-timeout=5 ${plain:+"$plain"} "$@"
}

sql() {
    local i=$1
    shift
    client "$i" --batch --skip-column-names -e "$*"
}

# sql_within SECONDS I STATEMENT: for a server that may be stalled.
sql_within() { timeout "$1" mariadb --no-defaults --user=root --socket="$(node_dir "$2")/sock" --skip-ssl --batch --skip-column-names -e "$3"; }

status() {
    sql "$1" "SELECT VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME='$2'"
}

# Memory of the server itself. The write-set log is read through mappings of its files: those pages are
# the page cache's, their number is that of the log kept (gcache.size, or the last 60 s of a fast load).
node_memory_kb() { awk '/^RssAnon/ { print $2 }' "/proc/$(node_pid "$1")/status"; }

# node_backtrace I: what a core file says, when the server left one.
node_backtrace() {
    local core
    for core in "$(node_dir "$1")"/data/core*; do
        [ -s "$core" ] || continue
        gdb -batch -ex 'thread apply all bt 12' "$(command -v mariadbd)" "$core" 2>/dev/null |
            grep -v '^\[New LWP' | head -n 150
    done
}
