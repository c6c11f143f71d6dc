# Four nodes, two with an arbitrator, and three again.
use_release
staying=$(uids db-0 db-1)

expect "the upgrade to four nodes ends" quietly guide nodes=4
expect_same "with four members" "db-0 db-1 db-2 db-3" "$(members)"
must quietly in_pod db-0 lockstepctl switchover db-3
expect "the Service can lead to the new node" within 60 prints db-3 the_writer

expect "the upgrade to two nodes and an arbitrator ends" quietly guide nodes=2
expect_same "with those members" "db-0 db-1 db-arbitrator-0" "$(members)"
expect "and none is missing" is_healthy 2
expect_same "no pod that stays was restarted" "$staying" "$(uids db-0 db-1)"
expect "an upgrade replaces all three" quietly upgrade --set "tolerations[0].key=run-$EPOCHSECONDS,tolerations[0].operator=Exists"
expect_same "each once" 3 "$(controller_log | grep -c replacing)"
expect "there was no outage" kept_writing 2
must in_pod db-1 lockstep-service stop mariadb
must quietly in_pod db-0 sh -c 'pidof mariadbd | xargs kill -STOP'
must quietly kubectl delete pod db-0 --now
expect "a node that returns at a new address and the arbitrator are a quorum" writes_go_on
must in_pod db-1 lockstep-service start mariadb
must is_healthy 2

expect_same "the removed nodes' claims stay" "data-db-2 data-db-3" "$(field '{.items[*].metadata.name}' pvc --selector lockstep/removed)"
expect "and db-2 cannot return with its own" fails upgrade --set nodes=3,arbitrator.enabled=false
expect "the advice works" quietly client sh -c "$(cut -s -d "'" -f 2 "$LS_WORK/output")"
must quietly guide lockstep/removed

mark
expect "the way back to three nodes ends" quietly upgrade --set nodes=3,arbitrator.enabled=false
expect_same "with a new db-2" "db-0 db-1 db-2" "$(members)"
expect "and none is missing" is_healthy
expect "there was no outage" kept_writing 2
expect_no_loss db-{0..2}
