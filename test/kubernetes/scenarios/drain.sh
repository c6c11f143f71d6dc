# The writer's machine is drained, and then another one crashes.
use_release
pod=$(the_writer)
machine=$(machine_of "$pod")
expect "the drain ends" quietly kubectl drain "node$machine" --delete-emptydir-data --timeout 5m
expect "the cluster becomes whole" is_healthy
expect_different "on another machine" "$machine" "$(machine_of "$pod")"
must quietly kubectl uncordon "node$machine"
expect "without an outage" kept_writing 2

# The test's clients reach Services through node 4.
for pod in db-0 db-1; do
    machine=$(machine_of $pod)
    [ "$machine" = 4 ] || break
done
must quietly in_pod db-0 lockstepctl switchover "$pod"
must quietly in_pod db-0 lockstepctl switchover --any
writer_stop
writer_start
must node_crash "$machine"
expect "writes go on when the writer's machine dies" kept_writing 2
must node_start "$machine"
expect "and its pod returns" is_healthy
expect_no_loss db-{0..2}
