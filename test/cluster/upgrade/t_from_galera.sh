# The way from Galera 4 and back, as docs/operating/migrate.md describes it: the same data directories and options, all nodes
# change together, the last one that was stopped is bootstrapped.
. "$(dirname "$0")/lib.sh"
profile_without log_key "both providers get the same options, and Galera refuses this one"
profile_without encryption "that needs a key for the log, or an option that Galera refuses too"
without_read_wait
test_begin
galera=/usr/lib/galera/libgalera_smm.so
[ -r "$galera" ] || die "no $galera (scripts/install-deps installs it)"
must cp "$LS_WORK/provider.so" "$LS_WORK/lockstep.so"
use() { cp "$1" "$LS_WORK/provider.next" && chmod 644 "$LS_WORK/provider.next" && mv "$LS_WORK/provider.next" "$LS_WORK/provider.so"; }
provider_is() { [ "$(status "$1" wsrep_provider_name)" = "$2" ]; }
# Servers are stopped from the third to the first, which is the one that may be bootstrapped then.
stop_all() { for i in 3 2 1; do must node_stop $i; done; }
# change_to NAME FILE ROWS: from what runs to this provider; then so many rows are there.
change_to() {
    place=$(status 1 wsrep_last_committed)
    stop_all
    must use "$2"
    expect "$1: the last one says that it may be bootstrapped" grep -q 'safe_to_bootstrap: 1' "$(node_dir 1)/data/grastate.dat"
    expect "$1: it is" node_start 1 --wsrep-new-cluster
    for i in 2 3; do expect "$1: node$i joins it" node_start $i; done
    expect "$1: three members" cluster_wait_size 3 1 2 3
    for i in 1 2 3; do expect "$1: node$i runs it" provider_is $i "$1"; done
    expect_same "$1: the history goes on" "$history" "$(status 1 wsrep_cluster_state_uuid)"
    expect "$1: from where it was" [ "$(status 1 wsrep_last_committed)" -ge "$place" ]
    write "$3"
    expect_same "$1: all rows are there" "$3" "$(sql 3 "SET SESSION wsrep_sync_wait=15; SELECT COUNT(*) FROM t.k")"
}
write() { for i in 1 2 3; do must sql $i "INSERT INTO t.k VALUES ('$1 $i')"; done; }

must use "$galera"
must cluster_start 3
expect "Galera 4 runs" provider_is 1 Galera
must keys_table 1 t.k
write 3
history=$(status 1 wsrep_cluster_state_uuid)
log_mark 2 3
change_to Lockstep "$LS_WORK/lockstep.so" 6
expect "Lockstep: no node needed an SST" came_back_by_ist 2 3
change_to Galera "$galera" 9
expect "the same rows everywhere" tables_equal "1 2 3" t.k
