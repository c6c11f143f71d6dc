// Turns a view into what the summary says: the worst finding first, or that all is well.
import { clock, count, duration, percent, plural, sentence } from "./format.js";
import { recent } from "./history.js";

/** Flow control is reported when it has paused commits for this share of the last seconds. Short pauses are normal. */
const PAUSED_PERCENT = 10;
const PAUSED_SECONDS = 10;
/** A member lags if it is this many write-sets behind, and more than the cluster commits in so many seconds. */
const LAG_WRITE_SETS = 1000;
const LAG_SECONDS = 3;

/**
 * @param {Level} level
 * @param {string} title
 * @param {...(string | undefined)} details
 * @returns {Finding}
 */
function finding(level, title, ...details) {
    return { level, title, details: details.flatMap((detail) => (detail ? [detail] : [])) };
}

/** @param {View} view */
export function nodeName(view) {
    return (view.known && view.known.node) || "this node";
}

/** @param {(number | null)[]} values */
function mean(values) {
    const known = values.flatMap((value) => (value === null ? [] : [value]));
    return known.length > 0 ? known.reduce((sum, value) => sum + value) / known.length : 0;
}

/**
 * @param {View} view
 * @returns {Finding}
 */
function lostContact(view) {
    const name = nodeName(view);
    const reasons = view.report ? view.report.reasons.map(sentence) : [];
    if (view.contact === "cut-off") {
        if (view.report !== null && !view.report.state) {
            return finding("bad", "This server does not replicate", ...reasons);
        }
        return finding("bad", `${view.known && view.known.node ? name : "This node"} is cut off from the cluster`,
            ...reasons, "It commits nothing and cannot tell the state of the other nodes. They may still have quorum.");
    }
    const age = view.known === null ? "" :
        `The last data is from ${clock(view.knownTime)}, ${duration(view.now - view.knownTime)} ago. `;
    const advice = `${age}The other nodes may be well: open this page on one of them.`;
    if (view.contact === "server-down") {
        return finding("bad", `The server on ${name} does not answer`, ...reasons, advice);
    }
    return finding("bad", `No answer from ${name}`, "The node is down, or this browser cannot reach it.", advice);
}

/**
 * @param {MemberRow} member
 * @param {View} view
 * @returns {Finding[]}
 */
function ofMember(member, view) {
    const { name, state } = member;
    if (!member.reachable) {
        const silence = member.silent_seconds === undefined ? "" : ` for ${duration(member.silent_seconds)}`;
        return [finding("bad", `${name} is unreachable`, `${nodeName(view)} has not heard from it${silence}.`)];
    }
    if (member.self || member.stale) { // this node's reasons say more
        return [];
    }
    if (state === "Error") {
        return [finding("bad", `${name} has failed`, "See its error log.")];
    }
    if (state !== "Synced") {
        const doing = new Map([["Donor/Desynced", "is a donor, or is desynced"], ["Joined", "is catching up"]]);
        return [finding("warning", `${name} ${doing.get(state) || "is joining"}`)];
    }
    if (member.drained) {
        return [finding("warning", `${name} is drained`, "Load balancers send it no traffic.")];
    }
    const usual = LAG_SECONDS * mean(recent(view, LAG_SECONDS).map((p) => p.clusterCommits));
    if (member.lag !== undefined && member.lag > Math.max(LAG_WRITE_SETS, usual)) {
        return [finding("warning", `${name} lags by ${count(member.lag)} write-sets`)];
    }
    return [];
}

/**
 * @param {Report} report
 * @param {View} view
 * @returns {Finding[]}
 */
function ofNode(report, view) {
    const reasons = report.reasons.filter((reason) => !/^(SST|IST)\b/.test(reason)); // it has a panel
    if (!report.up) {
        const planned = report.donor || report.disabled || report.read_only || Boolean(report.transfer);
        return [finding(planned ? "warning" : "bad", `${nodeName(view)} takes no traffic`, ...reasons.map(sentence))];
    }
    const shownElsewhere = report.long_ddl ? /^(flow control|commits wait)/ : /^flow control/; // ofWrites()
    return reasons.filter((reason) => !shownElsewhere.test(reason)).map((reason) => {
        const [title, ...rest] = sentence(reason).replace(/^The node/, () => nodeName(view)).split(": ");
        const detail = rest.length > 0 ? sentence(rest.join(": ")) : undefined;
        return finding(reason.startsWith("split brain") ? "bad" : "warning", title.replace(/\.$/, ""), detail);
    });
}

/** @param {LongDdl} ddl */
export function ddlName(ddl) {
    return `${ddl.statement || "DDL"}${ddl.table ? ` on ${ddl.table}` : ""}`;
}

/**
 * @param {Report} report
 * @param {View} view
 * @returns {Finding[]}
 */
function ofWrites(report, view) {
    const ddl = report.long_ddl;
    if (ddl) {
        const level = report.up ? "warning" : "bad"; // then it is the likely cause, and stays first
        return [finding(level, `${ddlName(ddl)} blocks writes`, ddl.advice && sentence(ddl.advice))];
    }
    const paused = mean(recent(view, PAUSED_SECONDS).map((p) => p.paused));
    if (paused < PAUSED_PERCENT && !(report.flow_control_by && view.points.length < 2)) {
        return [];
    }
    const cause = report.flow_control_by || (report.flow_control_last || "").replace(/; [\d.]+ s$/, "");
    return [finding("warning", "Flow control slows writes",
        paused > 0 ? `Commits have recently been paused ${percent(paused)} of the time.` : undefined,
        cause && `Triggered by ${cause}.`)];
}

/**
 * How many voters can fail at once, the heaviest first, before quorum is lost.
 * @param {MemberRow[]} members
 */
function failuresSurvived(members) {
    const voters = members.filter((m) => m.role !== "learner");
    const total = voters.reduce((sum, m) => sum + m.weight, 0);
    const weights = voters.filter((m) => m.reachable).map((m) => m.weight).sort((a, b) => b - a);
    let left = weights.reduce((sum, weight) => sum + weight, 0);
    return weights.filter((weight) => (left -= weight) > total / 2).length;
}

/**
 * @param {MemberRow[]} members
 * @param {View} view
 * @returns {Finding}
 */
function allWell(members, view) {
    if (members.length === 0) {
        return finding("good", `${nodeName(view)} is synced`, "The state of the other nodes is not known.");
    }
    const leader = members.find((m) => m.role === "leader");
    return finding("good", `All ${members.length} nodes are synced`,
        `${leader ? `${leader.name} is the leader. ` : ""}The cluster keeps quorum if any ` +
        `${failuresSurvived(members) === 1 ? "one node fails" : `${failuresSurvived(members)} nodes fail`}.`);
}

/**
 * Never empty.
 * @param {View} view
 * @returns {Finding[]}
 */
export function findings(view) {
    const { report } = view;
    if (report === null || view.contact !== "live") {
        return [lostContact(view)];
    }
    const members = report.member_rows || [];
    const found = [
        ...ofWrites(report, view),
        ...ofNode(report, view),
        ...(report.ddl_mismatches || []).map((m) => finding("warning", `DDL failed on ${m.node} only`,
            `The statement at seqno ${m.seqno} got error ${m.error} there, but not on every node.`,
            "The nodes may differ: compare them with lockstepctl verify.")),
        ...view.departures.map((d) => finding("warning", `${d.member.name} left the cluster at ${clock(d.time)}`)),
        ...members.flatMap((member) => ofMember(member, view)),
    ];
    if (members.some((m) => m.stale && m.reachable)) {
        found.push(finding("warning", `${nodeName(view)} does not know the state of every member`,
            "It has not caught up with the membership yet. Open this page on another node."));
    } else if (members.length > 0 && failuresSurvived(members) === 0) {
        const voters = members.filter((m) => m.role !== "learner" && m.reachable).length;
        found.push(finding("warning", "One failure can stop the cluster",
            `It has ${plural(voters, "working voter")}.`));
    }
    if (report.server_missing) {
        found.push(finding("warning", "This server lacks internals that Lockstep needs", report.server_missing));
    }
    found.sort((a, b) => Number(b.level === "bad") - Number(a.level === "bad"));
    return found.length > 0 ? found : [allWell(members, view)];
}
