# What a donor means for its clients and its joiner. The only server goes on serving while a second one copies
# it. Once a donor has done its part it may go: what the joiner makes of its copy takes as long again.
. "$(dirname "$0")/lib.sh"
profile_without tls "a donor with TLS refuses the test's own SST method"
test_begin
must with_plugin
sst=$LS_WORK/sst
must mkdir "$sst"
must chmod 777 "$sst"
# rsync's own method, whose donor begins when it is told to, and whose joiner ends when it is.
cat >"$sst/wsrep_sst_held" <<SH
#!/bin/bash
case " \$* " in
*" --role donor "*)
    touch $sst/donating
    until [ -e $sst/send ]; do sleep 0.1; done
    exec $(command -v wsrep_sst_rsync) "\$@"
    ;;
esac
$(command -v wsrep_sst_rsync) "\$@" | while IFS= read -r line; do
    case \$line in
    ready*) ;;
    *)
        touch $sst/copied
        until [ -e $sst/end ]; do sleep 0.1; done
        ;;
    esac
    echo "\$line"
done
SH
must chmod 755 "$sst/wsrep_sst_held"
PATH=$sst:$PATH
NODES=4
for i in 1 2 3 4; do must node_prepare $i; done
must node_start 1 --wsrep-new-cluster
must keys_table 1 t.k
must health_start 1
expect "the only server is the one to write to" wait_until 20 health_is 1 /writer 200

node_launch 2 --wsrep-sst-method=held
must wait_until 60 test -e "$sst/donating"
gives() { [ "$(status 1 wsrep_local_state_comment)" = Donor/Desynced ]; }
expect "it gives its state to a second one" wait_until 20 gives
expect_same "and serves meanwhile" 200 "$(health_code 1 /)"
expect_same "is still the one to write to" 200 "$(health_code 1 /writer)"
expect "and takes writes" sql 1 "INSERT INTO t.k VALUES ('while it gives')"
touch "$sst/send" "$sst/end"
must node_wait 2
must node_start 3
# Now there are others for its clients.
rm -f "$sst"/*ing "$sst/copied" "$sst/send" "$sst/end"
node_launch 4 --wsrep-sst-method=held --wsrep-sst-donor=node1
must wait_until 60 test -e "$sst/donating"
expect "with others there it is out of rotation while it gives" wait_until 20 health_is 1 / 503
touch "$sst/send"
must wait_until 60 test -e "$sst/copied"
expect "it has done its part" wait_until 30 log_says 1 "State transfer to .*node4.* complete"
node_kill 1
expect "it is gone" cluster_wait_size 3 2 3
touch "$sst/end"
expect "the joiner completes its copy all the same" node_wait 4
expect "the same rows everywhere" tables_equal "2 3 4" t.k
