# Reduces the answers of Kubernetes and of the health endpoints to the document that plan.jq describes. It decides nothing.

def by_name(name; value): if . == null then null else .items | map({key: name, value: value}) | from_entries end;

def statefulset: {
    revision: .metadata.annotations["lockstep/revision"],
    template: (if .status.observedGeneration == .metadata.generation then .status.updateRevision else null end)
};

# A sidecar does not count for `ready`, so that a pod with a broken one can be replaced. The status of the containers on a lost
# machine stays as it was, and only the pod's condition changes.
def pod:
    (.status.containerStatuses // []) as $containers
    | ($containers | map(select(.name == "mariadb" or .name == "arbitrator"))[0]) as $main
    | any((.status.conditions // [])[]; .type == "Ready" and .status == "True") as $available
    | {
        uid: .metadata.uid,
        address: .status.podIP,
        template: .metadata.labels["controller-revision-hash"],
        phase: (
            if .metadata.deletionTimestamp then "ending"
            elif $main.containerID or $main.restartCount > 0 or ($main.lastState | length) > 0 then "started"
            elif any((.status.initContainerStatuses // [])[]; .name == "directories" and .state.terminated.message == "empty") then "empty"
            else "pending" end),
        running: ($main.state.running != null),
        restarts: ($main.restartCount // 0),
        ready: ($main.ready == true and ($available or any($containers[]; .ready | not))),
        available: $available
    };

def volume_claim: {removed: (.metadata.labels["lockstep/removed"] != null), ending: (.metadata.deletionTimestamp != null)};

def secret($name; $state): if $name == "" then null else {name: $name, state: (if $state == "" then null else $state end)} end;

# The input has the lists of StatefulSets, pods and claims, each null if the API has not answered.
def document($env; $seen): {
    name: $env.NAME,
    namespace: $seen.namespace,
    revision: $env.REVISION,
    members: ($env.MEMBERS | split(" ")),
    backups: ($env.BACKUPS != "false"),
    secrets: {tls: secret($env.TLS_SECRET; $seen.tls), auth: secret($env.AUTH_SECRET; $seen.auth),
              health: secret($env.HEALTH_SECRET // ""; $seen.health)},
    has_root_password: ($seen.password != ""),
    lowest_format: [$seen.version // "" | capture("cluster formats (?<lowest>[0-9]+)").lowest | tonumber][0],
    sets: (.[0] | by_name(.metadata.name; statefulset)),
    pods: (.[1] | by_name(.metadata.name; pod)),
    claims: (.[2] | by_name(.metadata.name; volume_claim)),
    memory: $seen.memory
};

# Prints the name and the address of each pod that may have a health endpoint.
def endpoints:
    (.members - [.name + "-arbitrator-0"])[] as $name | .pods[$name] | select(.address != null and .phase != "ending") | "\($name) \(.address)";

# The input is the text of /health. What is no report becomes {}.
def health:
    [try fromjson catch null][0]
    | if type == "object" then {up, writer, cluster_status, majority_heard, state, format, member_rows, missing, jobs} | del(.[] | nulls) else {} end;
