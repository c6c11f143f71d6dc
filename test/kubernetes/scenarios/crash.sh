# All machines crash at one moment.
use_release
must node_crash 1 2 3 4
for i in 1 2 3 4; do must node_start $i; done
expect "writes resume by themselves" writes_go_on
expect "and the cluster becomes whole" is_healthy
expect_no_loss db-{0..2}
expect "the nodes are equal" are_equal
