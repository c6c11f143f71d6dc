# Runs the cases that README.md describes, and prints each that fails.
import "plan" as planner;
import "observe" as observer;

def names: ["db-0", "db-1", "db-2"];

# A Synced pod with the new template, changed by each of the words.
def pod($case; $name; $text):
    reduce ($text | split(" ")[]) as $word ({
        uid: "uid\($name[2:])", address: "ip\($name[2:])", template: "new", phase: "started", running: true, restarts: 0, ready: true, available: true,
        health: (if $name == "db-arbitrator-0" then null else {
            up: true, writer: false, cluster_status: "Primary", state: "Synced", missing: ($case.missing // []), jobs: {},
            member_rows: [($case.view // ($case.pods | keys))[] | {name: ., self: (. == $name), role: "voter", format_supported: ($case.supported // 11)}]
        } end)
    }; . * ($words[0][$word] // error("\($case.case): words.json lacks \($word)")));

def document:
    . as $case
    | (.given.members // names) as $members
    | {
        name: "db", namespace: "shop", revision: "r2", members: $members, backups: false, has_root_password: true,
        secrets: {tls: {name: "db-tls", state: "protected"}, auth: {name: "db-auth", state: "protected"}},
        sets: (["db", ($members[] | select(. == "db-arbitrator-0") | "db-arbitrator")] | map({(.): {revision: "r2", template: "new"}}) | add),
        claims: (.pods | with_entries({key: "data-\(.key)", value: {removed: false, ending: false}})),
        pods: (.pods | with_entries(.value = pod($case; .key; .value))),
        memory: {}
    } * (.given // {});

def result:
    if .observe == null then document | planner::plan
    elif .observe == "pod" then .given | observer::pod
    elif .observe == "health" then {health: (.given | observer::health)}
    elif .observe == "endpoints" then {endpoints: [.given | observer::endpoints]}
    else . as $case | .given | observer::document($case.env; $case.seen) end;

def fits($expected):
    . as $result
    | all($expected | to_entries[]; . as {$key, $value}
          | if $key | IN("why", "if_refused") then $result[$key] // "" | contains($value) else $result[$key] == $value end);

inputs
| (.step // .gives // error("\(.case): it expects nothing")) as $expected
| [result] as $results
| select(($results | length) != 1 or ($results[0] | fits($expected) | not))
| "\(input_filename): \(.case)\n  expected \($expected)\n  got      \($results[0])"
