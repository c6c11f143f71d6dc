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
    return { level: "bad", title: `No answer from ${name}`,
        details: ["The node is down, or this browser cannot reach it.", advice] };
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
    const found = report.problems.map((problem) => finding(problem.level === "error" ? "bad" : problem.level, problem));
    const healthy = found.every(({ level }) => level === "note");
    return healthy ? [finding("good", { title: "The cluster is healthy" }), ...found] : found;
}
