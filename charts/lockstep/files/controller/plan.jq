# Chooses the controller's next step. `plan` is a pure function of one document; test/kubernetes/plans has its cases.
# It must run on jq 1.6, where `try` and `?` inside `first` swallow the break.
#
# The document, in which null means unknown:
#   name, namespace, revision, members, backups    what the values ask for
#   secrets.tls, .auth, .health  `name` and `state` (protected, unprotected, missing); absent for a Secret of the user's own
#   has_root_password            the controller has mounted it
#   lowest_format                the oldest cluster format that the image joins; null up to 0.7.0, which joins any
#   sets[NAME]                   the `revision` of its manifest, and the `template` that new pods get
#   claims[NAME]                 whether it is labelled as `removed`, and whether it is `ending`
#   pods[NAME]                   `uid`, `address`, `template`, and
#       phase                    ending, started, empty (its server has never started, and its volume has no files) or pending
#       running, restarts, ready of its main container
#       available                the whole pod is ready, which is what the disruption budget counts
#       health                   its answer to /health; absent without one
#   memory                       that of the last step: `settled` after a finished rollout, and `first_restarts` by UID
#
# The step has `do`, the fields that steps.sh reads for it, and the next `memory`. Each rule below gives a step or nothing.

def wait($why): {do: "wait", why: $why};
def kubectl: "kubectl --namespace \(.namespace)";
def arbitrator: .name + "-arbitrator-0";
def nodes: .members - [arbitrator];
def is_member($pod): any(.members[]; . == $pod);
def is_removed($pod): .claims["data-" + $pod].removed == true;
def is_own_name($pod): .name as $name | $pod | startswith($name) and (ltrimstr($name) | test("^-([0-9]|arbitrator-0)$"));
def is_former($pod): $pod != null and is_own_name($pod) and (is_member($pod) | not);
def own_sets: [.sets[.name], (select(is_member(arbitrator)) | .sets[.name + "-arbitrator"])];
def is_outdated($pod): .pods[$pod] as $it | $it != null and all(own_sets[]; .template != $it.template);

# ---- What a pod is to the quorum. Readiness does not tell, because a donor, a joiner and a drained node vote too. ----

# A node that is cut off says Primary and Synced until evs.suspect_timeout has passed. Only `majority_heard` shows it.
def is_synced($pod):
    .pods[$pod] as $it
    | if $pod == arbitrator then $it.ready
      else $it.health | .cluster_status == "Primary" and .majority_heard != false and .state == "Synced" and ($it.ready or .up == false)
          and any((.member_rows // [])[]; .self and (.role | IN("leader", "voter", "replica")))
      end;

# Whether the quorum is known not to need this pod. A server that does not answer may still vote, so that takes other evidence:
# the members of the primary component, a container that does not run, or a cluster that serves no client anyway.
def is_out($pod):
    .pods[$pod] as $it
    | [.pods[nodes[]]] as $nodes
    | ($nodes | map(.health | select(.cluster_status == "Primary"))) as $primary
    | [$primary[] | (.member_rows // [])[].name] as $listed
    | if $it.ready then false
      elif $it.health.cluster_status != null then $it.health.cluster_status != "Primary"
      elif $listed != [] then all($listed[]; . != $pod)
      else $it.running == false or ($primary == [] and all($nodes[]; .ready | not))
      end;

# Gives absent, ending, synced, out, or busy for a pod that is not Synced and that the quorum may need.
def condition($pod):
    if .pods[$pod] == null then "absent"
    elif .pods[$pod].phase == "ending" then "ending"
    elif is_synced($pod) then "synced"
    elif is_out($pod) then "out"
    else "busy" end;

def unsynced: [.members[] as $pod | select(condition($pod) != "synced") | $pod];

# Gives each pod's count of restarts when it was first seen or last Synced.
def first_restarts:
    if .pods == null then .memory.first_restarts
    else [.members[] as $pod | .pods[$pod] as $it | select($it != null)
          | {key: $it.uid, value: (if condition($pod) == "synced" then $it.restarts else .memory.first_restarts[$it.uid] // $it.restarts end)}]
         | from_entries
    end;

def keeps_crashing($pod): .pods[$pod] as $it | $it != null and $it.restarts - first_restarts[$it.uid] >= 2;

# Whether the new template is untried or runs on a node. Otherwise an old pod that is out for a moment may be needed again.
def may_spread:
    [nodes[] as $pod | select((is_outdated($pod) | not) or condition($pod) == "ending")
     | (condition($pod) | IN("absent", "ending") | not) and (.pods[$pod] | .ready or .health != null) and (keeps_crashing($pod) | not)]
    | . == [] or any;

# ---- Manifests and Secrets ----

# Manifests are applied one by one, so the StatefulSets can be older or newer than this controller. It acts only on its own revision.
def await_manifests:
    .revision as $revision
    | if .sets == null or .pods == null or .claims == null then wait("waiting for the API of Kubernetes")
      elif all(own_sets[]; .revision == $revision and .template != null) then empty
      else wait("waiting for the StatefulSets of revision \($revision). Apply all manifests of the chart."
          + " If Kubernetes refuses them, set the former storage values again, and expand the claims themselves")
      end;

def keep_secret($secret; if_missing):
    if $secret == null or $secret.state == "protected" then empty
    elif $secret.state == "unprotected" then {do: "protect_secret", secret: $secret.name}
    elif $secret.state == "missing" then if_missing
    else wait("cannot read the Secret \($secret.name)") end;

# The members that run would refuse a pod with another CA.
def keep_certificates:
    .secrets.tls as $secret
    | keep_secret($secret;
        if all(.pods[]; .phase | IN("pending", "empty")) then {do: "generate_certificates", secret: $secret.name}
        else wait("the Secret \($secret.name) is missing, and is not generated while members run."
            + " Create it again from the files in /run/tls of a pod, or delete all members' pods at once for a new CA")
        end);

# A volume with data has accounts, which new passwords would not fit. So each pod must have found its volume empty.
def keep_passwords:
    .secrets.auth as $secret
    | [(.members + (.claims | keys | map(select(startswith("data-"))[5:])) | unique)[] as $pod
       | select(is_own_name($pod) and $pod != arbitrator and .pods[$pod].phase != "empty" and (is_removed($pod) | not)) | $pod] as $unproven
    | keep_secret($secret;
        if $unproven == [] then {do: "generate_passwords", secret: $secret.name}
        else wait("the Secret \($secret.name) is missing. Waiting for \($unproven | join(" ")) to report an empty volume."
            + " If this is no new cluster, create the Secret again with the former root-password and password")
        end);

# The nodes take a new token at once, so a lost one is simply replaced.
def keep_token: .secrets.health as $secret | keep_secret($secret; {do: "generate_token", secret: $secret.name});

# ---- Outdated pods ----

def await_valid_answers:
    .members[] as $pod | select(.pods[$pod].health | . != null and (.up | type) != "boolean") | wait("waiting for a valid answer from \($pod)");

# Kubernetes stops the pods that the values lack, and each leaves the cluster as it stops. One that was killed
# instead counts for the quorum until the primary component has dropped it.
def await_departures:
    (select(.sets[.name + "-arbitrator"] != null and (is_member(arbitrator) | not))
     | wait("the values have no arbitrator any more. Run '\(kubectl) delete statefulset \(.name)-arbitrator'")),
    (((.pods | keys) - .members)[] | wait("waiting for \(.) to stop, because the values lack it")),
    ((.pods[nodes[]].health | select(.cluster_status == "Primary") | (.member_rows // [])[].name) as $pod
     | select(is_former($pod)) | wait("waiting for \($pod) to leave the cluster"));

def primary_health: [.pods[nodes[]].health | select(.cluster_status == "Primary")];
# Up to 0.7.0 a health endpoint shows none.
def cluster_format: [primary_health[].format // empty][0];
def raise_command: "'\(kubectl) exec \(.members[0]) -- lockstepctl upgrade-format --yes'";

# A new pod could not join a running cluster of an older format. Without a primary component all pods go together, which raises it.
def await_format:
    select(.lowest_format != null and primary_health != [] and any(.members[] as $pod | is_outdated($pod); .))
    | select((cluster_format // 0) < .lowest_format)
    | wait("no pod is replaced, because the cluster has format \(cluster_format // "9 or lower") and the image needs \(.lowest_format)."
          + " Either upgrade to the image of Lockstep 0.8.0 first, and run \(raise_command)."
          + " Or, with an outage, run '\(kubectl) delete pods --selector lockstep/member-of=\(.name)'");

# Says why the rollout cannot go on.
def obstacle:
    unsynced as $unsynced
    | [$unsynced[] as $pod | select(is_removed($pod)) | "pvc/data-\($pod) pod/\($pod)"] as $barred
    | [$unsynced[] as $pod | select((is_outdated($pod) | not) and keeps_crashing($pod)) | $pod][0] as $crashing
    | if $barred != [] then
          "a node that was removed cannot return with its former claim. Save what only that has, such as rows of MyISAM tables."
          + " Then run '\(kubectl) delete --ignore-not-found \($barred | join(" "))'"
      elif $crashing != null then
          "\($crashing) keeps crashing, so no further pod is replaced. Read '\(kubectl) logs \($crashing)', and correct the values"
      elif $unsynced != [] then "waiting for \($unsynced | join(" ")) to be Synced"
      else "waiting for the disruption budget. Each member must be ready, with its sidecars" end;

def evict($pods; $why):
    select($pods != []) | {do: "evict", pods: ([$pods[] as $pod | {($pod): .pods[$pod].uid}] | add), why: $why, if_refused: obstacle};

# The only two evictions are these. Pods outside the primary component go together.
def replace_outsiders:
    select(may_spread)
    | evict([.members[] as $pod | select(is_outdated($pod) and condition($pod) == "out") | $pod]; "outdated, and outside the primary component");

# A member goes only while all the rest are Synced. One that is not available goes first, because the disruption budget then
# refuses any other. The writer goes last.
def replace_member:
    unsynced as $unsynced
    | .pods as $pods
    | [.members[] as $pod | select(is_outdated($pod) and (condition($pod) | IN("synced", "busy")) and $unsynced - [$pod] == []) | $pod]
      as $safe
    | evict($safe | reverse | sort_by($pods[.] | [.available, .health.writer == true])[:1]; "outdated, and all other pods were Synced");

def replace_pods:
    await_format,
    replace_outsiders,
    (select(unsynced | length <= 1) | await_departures, replace_member),
    (select(unsynced != []) | wait(obstacle));

# ---- Former members. These rules are reached only while all members of the values are Synced and up to date. Until then, a higher
# number of nodes brings the former ones back. ----

def clear_labels: .members[] as $pod | select(is_removed($pod)) | {do: "unlabel_claim", claim: "data-\($pod)"};

# The cluster refuses a removed node for good, so a later pod of that name needs a new volume. A node's claim is only labelled,
# because it may have the only copy of rows that are not replicated. The claim comes first, so that a pass after an interruption
# still finds the member.
def remove_member($pod; $uuid):
    .claims["data-" + $pod] as $claim
    | if $uuid == null then wait("waiting for a valid answer from \(.members[0])")
      elif $pod == arbitrator and $claim.ending == false then {do: "delete_claim", claim: "data-\($pod)"}
      elif $pod != arbitrator and $claim.removed == false then {do: "label_claim", claim: "data-\($pod)"}
      elif .has_root_password then {do: "remove_member", pod: $pod, uuid: $uuid, host: .pods[.members[0]].address}
      else wait("waiting for root-password of the Secret, to remove \($pod)") end;

def remove_former_members:
    .pods[.members[0]].health as $health
    | if $health.missing == null then wait("waiting for a valid answer from \(.members[0])")
      else $health.missing[] as $row | select(is_former($row.name)) | remove_member($row.name; $row.uuid)
      end;

def await_backups:
    select(.backups and (.pods[.members[0]].health.jobs // {} | has("backup") | not))
    | wait("waiting for the backups to be set up. If that lasts, '\(kubectl) logs \(.members[0])' says why");

# ---- The rules in their order ----

# The controller leaves the raise to the operator, because it rules out a rollback.
def format_advice:
    cluster_format as $format
    | ([primary_health[].member_rows // [] | .[].format_supported] | min) as $supported
    | if $format == null or $supported == null or $format >= $supported then ""
      else ". The cluster format is \($format). Once you will not roll back, run \(raise_command), which the next release needs" end;

def done: {do: "rest", why: "done: all \(.members | length) pods are up to date\(format_advice)"};

# A pod looks at its volume only once it can mount the certificates, so those come before the passwords. A node that fails after
# the rollout heals by itself, and leaves the controller ready.
def plan:
    [first(await_manifests, keep_certificates, keep_passwords, keep_token)][0] as $preparation
    | (if $preparation != null then [$preparation, .memory.settled == true]
       elif .memory.settled and all((.pods | keys[]) as $pod | is_outdated($pod); not) then [done, true]
       else first(await_valid_answers, replace_pods, clear_labels, remove_former_members, await_backups, done) | [., .do == "rest"]
       end) as [$step, $settled]
    | $step + {memory: {settled: $settled, first_restarts: first_restarts}};
