# All machines crash, and two of the three volumes are lost.
use_release
# A commit needs only two logs, so the survivor is sure to have only those that it has seen.
writer_stop
must has_all_rows db-0
must node_crash 1 2 3 4
must quietly guide pvc/data-db-2 's/$/ --wait=false/'
must quietly guide pvc/data-db-2 's/db-2/db-1/g; s/$/ --wait=false/'
for i in 1 2 3 4; do must node_start $i; done
for pod in db-1 db-2; do must within 400 says "connected to: .*db-0" kubectl logs $pod; done
expect "the survivor waits, and status advises recover" within 120 says "lockstepctl recover" in_pod db-0 lockstepctl status
expect "recover refuses in an empty pod" fails in_pod db-1 lockstepctl recover --yes
expect "and leaves its server running" in_pod db-1 lockstep-service is-active mariadb
expect "one recover in the surviving pod succeeds" quietly guide 'lockstepctl recover' 's/$/ --yes/'
expect "the cluster becomes whole" is_healthy
writer_start
expect_no_loss db-{0..2}
expect "the nodes are equal" are_equal
