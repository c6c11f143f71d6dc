// What the live page concludes from a series of reports: rates, their age, departures and the summary. Run by Node.js.
import assert from "node:assert/strict";
import test from "node:test";
import { findings } from "../../../plugin/health/web/findings.js";
import { History } from "../../../plugin/health/web/history.js";

function member(name, more = {}) {
    return { name, uuid: name, role: "voter", state: "Synced", reachable: true, stale: false, weight: 1, ...more };
}

const SELF = member("a", { self: true, role: "leader" });

function report(more = {}) {
    return { up: true, answers: true, reasons: [], node: "a", state: "Synced", cluster_status: "Primary",
        majority_heard: true, member_rows: [SELF, member("b"), member("c")], ...more };
}

/** The view after reports that came a second apart. */
function viewAfter(reports, later = 0) {
    const kept = new History();
    reports.forEach((one, i) => kept.add(one, 1000 + i));
    return kept.view(1000 + reports.length - 1 + later);
}

const titles = (...reports) => findings(viewAfter(reports)).map((found) => `${found.level}: ${found.title}`);
const lastPoint = (...reports) => viewAfter(reports).points[reports.length - 1];
const withMembers = (...others) => report({ member_rows: [SELF, ...others] });

test("rates use the server's clock", () => {
    const point = lastPoint(report({ time_ms: 0, ordered_seqno: 10, local_commits: 1, flow_control_paused_ns: 0 }),
        report({ time_ms: 2000, ordered_seqno: 210, local_commits: 51, flow_control_paused_ns: 5e8 }));
    assert.deepEqual([point.clusterCommits, point.localCommits, point.paused], [100, 25, 25]);
});

test("there is no rate across a restart, a failed request or a change of node", () => {
    const at = (commits, more) => report({ local_commits: commits, ...more });
    assert.equal(lastPoint(at(500), at(3)).localCommits, null);
    assert.equal(lastPoint(at(1), null, at(500)).localCommits, null);
    assert.deepEqual(viewAfter([at(1), at(2), at(500, { node: "b" })]).points.map((p) => p.localCommits), [null]);
});

test("latency is that of the interval", () => {
    const histogram = (fast, slow, sum) => (
        report({ commit_latency: { buckets: [[0.001, fast], [0.011, slow]], over: 0, sum } }));
    const point = lastPoint(histogram(1000, 1000, 10), histogram(1098, 1002, 10.1));
    assert.deepEqual([point.meanLatency.toFixed(3), point.p99Latency.toFixed(3)], ["1.000", "6.000"]);
    assert.equal(lastPoint(histogram(5, 5, 1), histogram(5, 5, 1)).meanLatency, null);
});

test("a table may have any name", () => {
    const point = lastPoint(report({ conflicts: {} }), report({ conflicts: JSON.parse("{\"__proto__\": 2}") }));
    assert.deepEqual([...point.conflicts], [["__proto__", 2]]);
});

test("a report is current for a few seconds, also if the clock is set back", () => {
    assert.deepEqual([1, 5, -60].map((later) => viewAfter([report()], later).contact),
        ["live", "no-answer", "no-answer"]);
});

test("a node without quorum is cut off, and a paused donor is not", () => {
    assert.deepEqual(titles(report({ up: false, majority_heard: false })), ["bad: a is cut off from the cluster"]);
    const stale = report().member_rows.map((row) => ({ ...row, stale: true }));
    assert.equal(titles(report({ up: false, donor: true, members_stale: true, member_rows: stale }))[0],
        "warning: a takes no traffic");
    assert.match(titles(report({ members_stale: true, member_rows: stale }))[0], /^warning: a does not know/);
});

test("a fault comes before a warning", () => {
    assert.deepEqual(titles(withMembers(member("b", { drained: true }), member("c", { reachable: false }))),
        ["bad: c is unreachable", "warning: b is drained", "warning: One failure can stop the cluster"]);
});

test("weights and learners count as they do for quorum", () => {
    const others = ["b", "c", "d", "e"].map((name) => member(name));
    assert.match(findings(viewAfter([withMembers(...others)]))[0].details[0], /any 2 nodes fail/);
    for (const third of [{ weight: 2 }, { role: "learner" }]) {
        assert.deepEqual(titles(withMembers(member("b"), member("c", third))),
            ["warning: One failure can stop the cluster"]);
    }
});

test("a member that left is reported until its name is back", () => {
    const four = withMembers(member("b"), member("c"), member("d"));
    assert.match(titles(four, report(), report())[0], /^warning: d left the cluster/);
    assert.deepEqual(titles(four, report(), withMembers(member("b"), member("c"), member("d", { uuid: "new" }))),
        ["good: All 4 nodes are synced"]);
});

test("of two members with one name, one can leave", () => {
    const twins = withMembers(member("b"), member("c"), member("c", { uuid: "twin" }));
    assert.deepEqual(viewAfter([twins, report(), report()]).departures.map((d) => d.member.uuid), ["twin"]);
});

test("without the status plugin the page claims nothing about other nodes", () => {
    assert.deepEqual(titles(report({ member_rows: undefined, majority_heard: undefined })), ["good: a is synced"]);
});
