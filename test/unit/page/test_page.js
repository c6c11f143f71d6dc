// What the live page concludes from a series of reports: rates, their age and the summary. Run by Node.js.
import assert from "node:assert/strict";
import test from "node:test";
import { findings, waitingWrites } from "../../../plugin/health/web/findings.js";
import { shorten } from "../../../plugin/health/web/format.js";
import { History } from "../../../plugin/health/web/history.js";
import { links } from "../../../plugin/health/web/links.js";

function member(name, more = {}) {
    return { name, uuid: name, role: "voter", state: "Synced", reachable: true, stale: false, weight: 1, ...more };
}

const SELF = member("a", { self: true, role: "leader" });

function report(more = {}) {
    return { up: true, answers: true, reasons: [], problems: [], node: "a", state: "Synced", cluster_status: "Primary",
        majority_heard: true, member_rows: [SELF, member("b"), member("c")], ...more };
}

/** The view after reports that came a second apart. */
function viewAfter(reports, later = 0) {
    const kept = new History();
    reports.forEach((one, i) => kept.add(one, 1000 + i));
    return kept.view(1000 + reports.length - 1 + later);
}

const titles = (...reports) => findings(viewAfter(reports)).map((found) => `${found.level}: ${found.title}`);
const lastPoint = (...reports) => viewAfter(reports).points.at(-1);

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

test("the node's records come before the own points, and are not current", () => {
    const at = (seconds, more) => report({ time_ms: seconds * 1000, local_commits: seconds * 7, ...more });
    const records = (more) => [991, 994, 997].map((s) => ({ age_ms: (1001 - s) * 1000, report: at(s, more) }));
    const rates = (more) => {
        const kept = new History();
        [1000, 1001].forEach((s) => kept.add(at(s), s));
        kept.addRecords(records(more), 1001);
        return kept.view(1001).points.map((p) => [p.time, p.localCommits]);
    };
    assert.deepEqual(rates({}), [[991, null], [994, 7], [997, 7], [1001, 7]]);
    assert.deepEqual(rates({ node: "b" }), [[1000, null], [1001, 7]]);

    const down = new History();
    down.addRecords(records({}), 998);
    assert.deepEqual([down.view(998).contact, down.view(998).points.length], ["no-answer", 3]);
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
    assert.equal(viewAfter([report({ up: false, majority_heard: false })]).contact, "cut-off");
    assert.equal(viewAfter([report({ up: false, donor: true, members_stale: true })]).contact, "live");
});

test("the summary is the node's, in its order", () => {
    assert.deepEqual(titles(report({ summary: { title: "All is well", detail: "" } })), ["good: All is well"]);
    const problems = ["error", "warning", "note"].map((level) => ({ level, code: "new", title: level }));
    assert.deepEqual(titles(report({ problems })), ["bad: error", "warning: warning", "note: note"]);
    assert.deepEqual(titles(report({ problems: problems.slice(2) })), ["good: The cluster is healthy", "note: note"]);
});

test("an old summary is not shown", () => {
    const well = report({ summary: { title: "All is well", detail: "" } });
    assert.deepEqual(titles(well, null), ["bad: No answer from a"]);
    assert.deepEqual(titles(well, { answers: false, reasons: [], problems: [] }),
        ["bad: The server on a does not answer"]);
});

test("a daemon names the members while its server is down", () => {
    const down = { answers: false, reasons: [], problems: [], last_member_rows: [SELF, member("b")] };
    assert.deepEqual(titles(down), ["bad: The server on a does not answer"]);
    assert.equal(viewAfter([down, null]).listing.members.length, 2);
});

test("links lead to the nodes, or through tunnels if the page has come through one", () => {
    const at = (address, more) => member("n", { sql_address: address, health_port: 9300, ...more });
    const all = [at("10.0.0.1:3306", { self: true }), at("[fd00::2]:3306"), at("127.0.0.1:3307"),
        at("db4:3306", { health_port: undefined }), at("-oProxyCommand:1"), at("a b:1"), at(undefined)];
    const urls = (...given) => links(...given).flatMap((link) => (link ? [link.url] : []));
    assert.deepEqual(urls(all, "db1", 9200),
        ["http://[fd00::2]:9300/ui", "http://127.0.0.1:9300/ui", "http://db4:9200/ui"]);
    assert.deepEqual(urls(all, "localhost", 9200),
        ["http://localhost:9212/ui", "http://127.0.0.1:9300/ui", "http://localhost:9214/ui"]);
    assert.equal(links(all, "127.0.0.1", 9200)[1].tunnel, "ssh -fN -L 9212:localhost:9300 fd00::2");
});

test("a node of this machine whose port is unknown gets no link to this page", () => {
    const all = [member("a", { self: true, sql_address: "127.0.0.1:1" }), member("b", { sql_address: "127.0.0.1:2" })];
    assert.deepEqual(links(all, "127.0.0.1", 9200), [null, null]);
});

test("conflicts are not new because the token has revealed their tables", () => {
    const named = (n) => report({ token: "right", conflicts: { "t.a": n } });
    const { points } = viewAfter([report({ token: "none", conflicts: { other: 7 } }), named(7), named(8)]);
    assert.deepEqual(points.map(({ conflicts }) => [...conflicts]), [[], [], [["t.a", 1]]]);
});

test("DDL that waits on this node holds only its writes, and its cause is said once", () => {
    const detail = "connection 5 holds a lock";
    const own = report({ long_ddl: { seconds: 5 }, problems: [
        { code: "long-ddl", level: "error", node: "a", title: "a waits for a lock", detail },
        { code: "stalled", level: "error", node: "a", title: "a is stalled", detail }] });
    assert.equal(waitingWrites(own), "writes on this node");
    assert.deepEqual(findings(viewAfter([own])).map(({ details }) => details.length), [1, 0]);
    assert.equal(waitingWrites({ ...own, problems: [{ code: "long-ddl", title: "DDL blocks writes" }] }), "all writes");
});

test("a proxy's refusal is no crash", () => {
    assert.match(findings({ ...viewAfter([null]), proxyStatus: 401 })[0].title, /^A proxy refuses/);
    assert.match(findings({ ...viewAfter([null]), proxyStatus: 502 })[0].title, /^No answer/);
});

test("short names still differ", () => {
    const short = (...all) => all.map((name) => shorten(name, all, 16));
    assert.deepEqual(short("prod-eu-central-1-mariadb-02.example.com", "prod-eu-central-1-mariadb-03.example.com"),
        ["…l-1-mariadb-02", "…l-1-mariadb-03"]);
    assert.deepEqual(short("db1.internal.example.com", "db2"), ["db1", "db2"]);
    assert.deepEqual(short("db.frankfurt.example.com", "db.paris.example.com"),
        ["db.frankfurt.ex…", "db.paris.exampl…"]);
    assert.deepEqual(short("a-long-cluster-name-1-in-the-cloud", "a-long-cluster-name-2-in-the-cloud"),
        ["…uster-name-1-i…", "…uster-name-2-i…"]);
});
