# The two Services, and the loss of the writer's pod. The printed pauses are the failover times.
use_release
must through db 'CREATE OR REPLACE TABLE witness.hot (id INT PRIMARY KEY, n INT) SELECT 1 id, 0 n'
expect_same "six clients update one row without a deadlock" "300 0" "$(run_writer contend "$(address_of db)")"
expect_same "readers get the two other nodes" "$(printf 'db-%s\n' 0 1 2 | grep -vx "$(the_writer)")" \
    "$(for _ in {1..6}; do through db-read 'SELECT @@wsrep_node_name'; done | sort -u)"

kill_container() {
    local id
    id=$(field '{.status.containerStatuses[0].containerID}' pod "$1")
    inside nsenter --target "$(<"$KUBE/node$(machine_of "$1")/pid")" --mount ctr --namespace k8s.io tasks kill --signal KILL "${id##*/}"
}
delete_pod() { kubectl delete pod "$1"; }
force_pod_out() { kubectl delete pod "$1" --now; }
is_replaced() { [ "$(tail -n 1 acked | cut -d ' ' -f 3)" != "$1" ]; }

for fault in kill_container force_pod_out delete_pod; do
    former=$(the_writer)
    mark
    must quietly $fault "$former"
    expect "$fault: another node takes the writes" within 60 is_replaced "$former"
    must is_healthy
    expect "without an outage" kept_writing 2
done
expect_no_loss db-{0..2}
