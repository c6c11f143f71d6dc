# The units of scripts/service, and the server's own of the distribution with what the package adds to it, under
# systemd itself, which here is the first process of namespaces of its own: readiness, failures that a restart cannot
# mend and those that it can, reload, the end; a cluster founded by galera_new_cluster, killed, and back.
. "$(dirname "$0")/lib.sh"
test_begin
trap 'systemd_end; test_end' EXIT
need systemctl unshare nsenter
must with_plugin
NODES=2
must cluster_start 2
must sql 1 "CREATE USER lockstep_health@localhost IDENTIFIED BY 'a secret'"

# shellcheck source=test/cluster/managers/systemd.sh
. "$(dirname "$0")/managers/systemd.sh"

for unit in garb lockstep-archive lockstep-backup lockstep-health lockstep-scrub; do
    expect_silent "$unit.service is as systemd wants it" \
        inside env "SYSTEMD_UNIT_PATH=$dir/units" "MANPATH=$dir/installed/usr/share/man" systemd-analyze verify --recursive-errors=no $unit.service
done

say "  the arbitrator"
expect "without settings it does not start" eval '! inside systemctl start garb 2>/dev/null'
expect_same "which is no success" failed "$(shows garb ActiveState)"
expect_same "but says: not configured" 6 "$(shows garb ExecMainStatus)"
expect_same "and is not tried again" 0 "$(shows garb NRestarts)"
expect "it says what to do" grep -q "Set GALERA_NODES and GALERA_GROUP" "$dir/said"
inside sh -c "cat >/etc/default/garb" <<CONF
GALERA_NODES="127.0.0.1:$(node_group_port 1) 127.0.0.1:$(node_group_port 2)"
GALERA_GROUP="$CLUSTER"
GALERA_OPTIONS="gmcast.listen_addr=tcp://127.0.0.1:$(node_group_port 3)"
CONF
expect "with them it does" inside systemctl start garb
expect_same "and is ready" active "$(shows garb ActiveState)"
expect "a member" cluster_wait_size 3 1 2
votes() { sql 1 "SHOW STATUS LIKE 'lockstep_members'" | grep -q "garb: Synced, weight 1\$"; }
expect "that votes" wait_until 20 votes
main=$(shows garb MainPID)
must [ "$main" -gt 0 ]
# systemd gives DynamicUser= one of these.
expect "as a user that exists only for it" eval 'uid=$(inside stat --format %u "/proc/$main") && [ "$uid" -ge 61184 ] && [ "$uid" -le 65519 ]'
expect "its state is under /var/lib/lockstep" inside test -n "$(inside find "/var/lib/private/lockstep/$CLUSTER" -type f -size +0)"
expect "a reload" inside systemctl reload garb
expect_same "leaves it alone" "active $main" "$(shows garb ActiveState) $(shows garb MainPID)"
inside kill -KILL "$main"
restarted() { is garb ActiveState active && ! is garb MainPID "$main"; }
expect "killed, it is started again" wait_until 20 restarted
expect "a member again" cluster_wait_size 3 1 2
expect "that votes" wait_until 20 votes
expect "it is stopped" inside systemctl stop garb
expect_same "in good order" "inactive success" "$(shows garb ActiveState) $(shows garb Result)"
expect "having left" cluster_wait_size 2 1 2

say "  the health endpoint"
expect "it starts" inside systemctl start lockstep-health
expect "and answers" wait_until 5 health_is 1 / 200
main=$(shows lockstep-health MainPID)
must [ "$main" -gt 0 ]
nobody=$(id -u nobody)
expect_same "as a user that owns none of the server's files" "$nobody $nobody $nobody $nobody" \
    "$(inside sed -n 's/^Uid:\t//p' "/proc/$main/status" | tr '\t' ' ')"
expect_same "and no thread can change that" 0000000000000000 \
    "$(inside sh -c "sed -n 's/^Cap\(Prm\|Eff\|Amb\):\t//p' /proc/$main/task/*/status" | sort -u)"
must inside sh -c "echo newer >/etc/lockstep/new && chown mysql /etc/lockstep/new && chmod 400 /etc/lockstep/new &&
    mv /etc/lockstep/new /etc/lockstep/health.password"
must sql 1 "ALTER USER lockstep_health@localhost IDENTIFIED BY 'newer'; KILL USER lockstep_health"
answers_again() { health_is 1 / 200 && ! is lockstep-health MainPID "$main"; }
expect "it follows a password file that is replaced" wait_until 30 answers_again
main=$(shows lockstep-health MainPID)
must [ "$main" -gt 0 ]
inside kill -KILL "$main"
expect "killed, it is started again" wait_until 20 answers_again
expect "it is stopped" inside systemctl stop lockstep-health
expect_same "in good order" "inactive success" "$(shows lockstep-health ActiveState) $(shows lockstep-health Result)"

say "  the archive"
store=$LS_WORK/archive
inside systemctl start lockstep-archive
expect "without archive-dir it fails" wait_until 20 is lockstep-archive ActiveState failed
expect_same "and is not tried again" "2 0" "$(shows lockstep-archive ExecMainStatus) $(shows lockstep-archive NRestarts)"
printf '[lockstepctl]\narchive-dir = %s\n' "$store" | inside sh -c "cat >/etc/mysql/mariadb.conf.d/archive.cnf"
expect "with it, it starts" inside systemctl start lockstep-archive
expect "and waits for the missing directory" wait_until 20 grep -q "Not archiving: .*$store" "$dir/said"
must inside systemctl stop lockstep-archive
small_disk() { mkdir -p "$store/log" && inside mount -t tmpfs -o size=256M,uid=mysql,gid=mysql,mode=700 tmpfs "$store/log"; }
must small_disk
server_owns "$store"
must inside systemctl start lockstep-archive
main=$(shows lockstep-archive MainPID)
must [ "$main" -gt 0 ]
inside_ctl() { inside env ASAN_OPTIONS=detect_leaks=0 lockstepctl --user=app --socket="$(node_dir 1)/sock" "$@"; }
must inside_ctl backup >/dev/null
written() { sql 1 "CREATE OR REPLACE DATABASE archived" && seqno=$(status 1 wsrep_last_committed); }
is_archived() { inside_ctl log --from "$store" --seqno "$seqno" >/dev/null 2>&1; }
must written
expect "after the first backup it copies the log" wait_until 60 is_archived
expect_same "as the server's user" mysql "$(inside stat --format %U "/proc/$main")"
inside sh -c "cat /dev/zero >$store/log/filler" 2>/dev/null
expect "a full archive disk does not stop commits" written
expect "the archiver reports it" wait_until 20 grep -q "Not archiving: .*low on space" "$dir/said"
must inside rm "$store/log/filler"
expect "and catches up afterwards" wait_until 60 is_archived
expect "in the same process" is lockstep-archive MainPID "$main"
inside kill -KILL "$main"
must written
expect "killed, it is started again" wait_until 60 is_archived
expect "it is stopped" inside systemctl stop lockstep-archive
expect_same "in good order" "inactive success" "$(shows lockstep-archive ActiveState) $(shows lockstep-archive Result)"

say "  backup setup"
printf '[lockstepctl]\nuser = app\nsocket = %s\n' "$(node_dir 1)/sock" | inside sh -c "cat >/etc/mysql/mariadb.conf.d/archive.cnf"
store=file://$LS_WORK/objects
must sql 2 "SET GLOBAL wsrep_desync = ON" # or the writer would leave the work to that node
expect "one command sets backups up" inside_ctl backup setup "$store" --archive-key-file "$LS_WORK/archive.key" --yes
expect "the timer runs" is lockstep-backup.timer ActiveState active
must written
expect "and so does the archiver" wait_until 60 is_archived
expect "the timer's service tests the backup" inside systemctl start lockstep-backup
is_shown() { inside_ctl status >"$dir/status"; grep -q "A test restore last" "$dir/status" && grep -q "at most [0-9] s behind" "$dir/status"; }
expect "status shows the work of both" wait_until 20 is_shown
expect "it is turned off" inside_ctl backup setup --off --yes
expect "with its units" is lockstep-archive ActiveState inactive
must sql 2 "SET GLOBAL wsrep_desync = OFF"
must node_wait 2

say "  the scrub"
echo "SCRUB_OPTIONS='--user=app --socket=$(node_dir 1)/sock --duty=50'" | inside sh -c "cat >/etc/default/lockstep-scrub"
expect "it starts" inside systemctl enable --now lockstep-scrub
is_proved() { [[ $(status 2 lockstep_job_scrub) = *'"result":"equal"'* ]]; }
expect "and proves the nodes equal" wait_until 60 is_proved
expect "it is stopped" inside systemctl disable --now lockstep-scrub
expect_same "in good order" "inactive success" "$(shows lockstep-scrub ActiveState) $(shows lockstep-scrub Result)"

if [ -n "$(sanitizer_preload)" ]; then # the server's unit knows nothing of what a sanitizer needs
    exit
fi
say "  the server"
must node_stop 2
must node_stop 1
log_forget 1
expect "galera_new_cluster starts the last one that was stopped" inside galera_new_cluster
expect "as the first of its cluster" wait_until 30 node_is_synced 1
expect_same "and is ready" active "$(shows mariadb ActiveState)"
must node_start 2
expect "others join it" cluster_wait_size 2 1 2
must keys_table 1 t.k
must inside_ctl set max_digest_length=2048 wait_timeout=600 >/dev/null
# killed WHO...: rows that the server of the unit has acknowledged, then its end.
killed() {
    load_start "$1" 1 t.k
    must load_grows "$1"
    main=$(shows mariadb MainPID)
    must [ "$main" -gt 0 ]
    log_forget 1
    [ "$1" != all ] || node_kill 2
    inside kill -KILL "$main"
    load_stop "$1"
}
is_back() { ! is mariadb MainPID "$main" && is mariadb ActiveState active && node_is_synced 1; }
killed alone
expect "killed, it is started again" wait_until 60 is_back
expect "a member again" cluster_wait_size 2 1 2
expect "with its position: no copy is taken" eval "log_says 1 'IST received' && ! log_says 1 'SST received:'"
command_has() { inside cat "/proc/$(shows mariadb MainPID)/cmdline" | tr '\0' ' ' | grep -q "$1"; }
was_told() { command_has "wsrep.start.position"; }
expect "which it has asked for by itself, since galera_recovery may never end" eval "command_has mariadbd && ! was_told"
expect "nothing is lost" nothing_lost alone 1 t.k
expect_same "and it has the shared settings, also one that was pending" "2048 600" "$(sql 1 "SELECT @@max_digest_length, @@wait_timeout" | xargs)"
must inside systemctl stop mariadb
drop_ins=$dir/units/mariadb.service.d
printf '[Service]\nExecStart=\nExecStart=/bin/true\n' >"$drop_ins/00-own.conf"
must inside systemctl daemon-reload
expect "an operator's ExecStart counts, also in 00-own.conf" grep -q "path=/bin/true" <<<"$(shows mariadb ExecStart)"
must rm "$drop_ins/00-own.conf"
must mv "$drop_ins/10-lockstep.conf" "$dir"
must inside systemctl daemon-reload
must inside systemctl start mariadb
expect "with 10-lockstep.conf masked, galera_recovery gives the position" was_told
must inside systemctl stop mariadb
must mv "$dir/10-lockstep.conf" "$drop_ins"
must inside systemctl daemon-reload
log_forget 1
expect "stopped, it is started by systemctl" inside systemctl start mariadb
expect "a member again" cluster_wait_size 2 1 2
expect "and no copy is taken" eval "! log_says 1 'SST received:'"
killed all
inside systemctl stop mariadb # which was to start it in 5 s
node_launch 2
expect "all killed, they are started as usual" inside systemctl start mariadb
expect "and are back" wait_until 60 node_is_synced 1
expect "both" eval "node_wait 2 && cluster_wait_size 2 1 2"
for i in 1 2; do expect "nothing acknowledged is missing on node$i" nothing_lost all $i t.k; done
expect "the same rows" tables_equal "1 2" t.k
must inside systemctl stop mariadb
data=$(node_dir 1)/data # as an rsync copy leaves it that was broken off
must truncate --size=3M "$data/ibdata1"
must install -o mysql /dev/null "$data/sst_in_progress"
must sed -i 's/^seqno:.*/seqno: -1/' "$data/grastate.dat"
log_forget 1
expect "with half a copy it starts, too" inside systemctl start mariadb
expect "and takes a whole one" eval "log_says 1 'SST into the data directory was interrupted' && log_says 1 'SST received:'"
must inside systemctl stop mariadb
configured "$LS_WORK/provider.so" | inside sh -c "cat >/etc/mysql/mariadb.conf.d/99-lockstep.cnf"
expect "another provider is started" inside systemctl start mariadb
expect "with the position from galera_recovery" was_told
expect "a member again" cluster_wait_size 2 1 2
expect "it is stopped" inside systemctl stop mariadb
expect_same "in good order" "inactive success" "$(shows mariadb ActiveState) $(shows mariadb Result)"
expect "having left" cluster_wait_size 1 2
