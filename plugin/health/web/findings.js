// Turns a view into what the summary says. The problems come from the node (plugin/problems); the page adds only what
// the node cannot say, namely that it does not answer.
import { clock, duration, sentence } from "./format.js";

/** @param {View} view */
export function nodeName(view) {
    const self = view.listing?.members.find((member) => member.self);
    return view.known?.node || self?.name || "this node";
}

/**
 * @param {Finding["level"]} level
 * @param {{ title: string, detail?: string }} said
 * @returns {Finding}
 */
function finding(level, { title, detail }) {
    return { level, title, details: detail ? [sentence(detail)] : [] };
}

/**
 * @param {View} view
 * @returns {Finding}
 */
function noAnswer(view) {
    const name = nodeName(view);
    const age = view.known === null ? "" :
        `The last data is from ${clock(view.knownTime)}, ${duration(view.now - view.knownTime)} ago. `;
    const advice = `${age}The other nodes may be well: open this page on one of them.`;
    if (view.report !== null) {
        return { level: "bad", title: `The server on ${name} does not answer`,
            details: [...view.report.reasons.map(sentence), advice] };
    }
    if (view.proxyStatus === 401 || view.proxyStatus === 403 || view.proxyStatus === 407) {
        return { level: "bad", title: "A proxy refuses this page's requests",
            details: [`It answers with HTTP status ${view.proxyStatus}. Reload the page, and log in to the proxy.`] };
    }
    return { level: "bad", title: `No answer from ${name}`,
        details: ["The node is down, or this browser cannot reach it.", advice] };
}

/**
 * Whose writes wait for the DDL that this node executes. Its problem names a node if the cluster goes on.
 * @param {Report} report
 */
export function waitingWrites({ long_ddl: ddl, problems, node }) {
    const isOwn = problems.some((problem) => problem.code === "long-ddl" && problem.node === node);
    return ddl?.built_ahead || isOwn ? "writes on this node" : "all writes";
}

/**
 * Never empty. The first is the worst, or says that there are only notes.
 * @param {View} view
 * @returns {Finding[]}
 */
export function findings(view) {
    const { report } = view;
    if (!report?.answers) {
        return [noAnswer(view)];
    }
    if (report.summary) {
        return [finding("good", report.summary)];
    }
    // Two problems of one node can have one cause.
    const found = report.problems.map(({ level, node, title, detail }, i, all) => {
        const isSaid = all.slice(0, i).some((other) => other.node === node && other.detail === detail);
        return finding(level === "error" ? "bad" : level, { title, detail: isSaid ? "" : detail });
    });
    const healthy = found.every(({ level }) => level === "note");
    return healthy ? [finding("good", { title: "The cluster is healthy" }), ...found] : found;
}
