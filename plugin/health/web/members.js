// Draws the members as a picture and as a table. A value that is not current is left out, or marked as last known.
import { SYMBOLS, byId, html, svg, update } from "./dom.js";
import { nodeName } from "./findings.js";
import { UNKNOWN, clock, count, duration, milliseconds } from "./format.js";

/**
 * @typedef {object} Shown
 * @property {MemberRow} member
 * @property {Level} level
 * @property {string} state
 * @property {boolean} current its role and figures are
 * @property {"up" | "down" | "none"} link the connection from this page's node
 */

const WIDTH = 360;
const HEIGHT = 230;
const NAME_LENGTH = 16;

/**
 * @param {MemberRow} member
 * @param {View} view
 * @returns {Shown}
 */
function describe(member, view) {
    const answers = view.contact === "live" || view.contact === "cut-off";
    if (member.self && view.contact !== "live") {
        return { member, level: "bad", state: answers ? "Cut off" : "No answer", current: false, link: "none" };
    }
    if (!answers) {
        return { member, level: "unknown", state: "Unknown", current: false, link: "none" };
    }
    if (!member.reachable) {
        const silence = member.silent_seconds === undefined ? "" : ` for ${duration(member.silent_seconds)}`;
        const level = view.contact === "live" ? "bad" : "unknown";
        return { member, level, state: `Unreachable${silence}`, current: false, link: "down" };
    }
    if (member.stale && member.self && view.report !== null && view.report.state) {
        return { member, level: "warning", state: view.report.state, current: false, link: "up" };
    }
    if (member.stale || view.contact !== "live") {
        return { member, level: "unknown", state: "Unknown", current: false, link: "up" };
    }
    const drained = member.drained || (member.self && view.report !== null && view.report.disabled);
    const well = member.state === "Synced" && !drained;
    const level = member.state === "Error" ? "bad" : well ? "good" : "warning";
    return { member, level, state: member.state + (drained ? ", drained" : ""), current: true, link: "up" };
}

/**
 * @param {View} view
 * @returns {Shown[]}
 */
function describeAll(view) {
    const rows = (view.known && view.known.member_rows) || [];
    /** @type {Shown[]} */
    const departed = view.departures.filter((d) => !rows.some((m) => m.uuid === d.member.uuid)).map((d) => (
        { member: d.member, level: "unknown", state: `Left at ${clock(d.time)}`, current: false, link: "none" }));
    return [...rows.map((member) => describe(member, view)), ...departed]
        .sort((a, b) => a.member.name.localeCompare(b.member.name, "en", { numeric: true }));
}

/**
 * Keeps both ends, because host names often differ only in the last characters.
 * @param {string} name
 */
function shorten(name) {
    const letters = Array.from(name);
    if (letters.length <= NAME_LENGTH) {
        return name;
    }
    return `${letters.slice(0, NAME_LENGTH - 8).join("")}…${letters.slice(-7).join("")}`;
}

/**
 * Places on an ellipse, the first at the top.
 * @param {number} n
 */
function places(n) {
    if (n <= 2) {
        return n === 1 ? [[WIDTH / 2, 100]] : [[WIDTH / 2 - 90, 100], [WIDTH / 2 + 90, 100]];
    }
    const angles = Array.from({ length: n }, (_, i) => (2 * Math.PI * i) / n);
    const lowest = Math.max(...angles.map((angle) => -Math.cos(angle)));
    return angles.map((a) => [WIDTH / 2 + 120 * Math.sin(a), 62 + (104 * (1 - Math.cos(a))) / (1 + lowest)]);
}

/**
 * @param {Shown} shown
 * @param {number[]} place
 * @param {number} radius
 * @param {boolean} labelAbove
 */
function drawNode({ member, level, state, current }, [x, y], radius, labelAbove) {
    const role = (current && member.role) || "";
    const briefState = state.replace(/( for | at |\/).*/, "").replace(/.*, /, "").toLowerCase();
    const caption = [level === "good" ? role : briefState, member.self ? "this node" : ""];
    const labelY = labelAbove ? -radius - 25 : radius + 21;
    return svg("g", { class: `node ${level} ${role}`, transform: `translate(${x.toFixed(1)} ${y.toFixed(1)})` },
        svg("title", {}, `${member.name}: ${state}`),
        role === "leader" ? svg("circle", { class: "ring", r: radius + 5 }) : null,
        member.role === "arbitrator" ?
            svg("rect", { class: "body", x: -radius * 0.8, y: -radius * 0.8, width: radius * 1.6, height: radius * 1.6,
                rx: 4, transform: "rotate(45)" }) :
            svg("circle", { class: "body", r: radius }),
        svg("text", { class: "symbol" }, SYMBOLS[level]),
        svg("text", { class: "name", y: labelY }, shorten(member.name)),
        radius < 16 ? null : svg("text", { class: "caption", y: labelY + 14 }, caption.filter(Boolean).join(" · ")));
}

/**
 * @param {Shown[]} all
 * @param {View} view
 */
function picture(all, view) {
    const at = places(all.length);
    const radius = all.length <= 4 ? 21 : all.length <= 6 ? 16 : 11;
    const self = at[all.findIndex((shown) => shown.member.self)];
    const links = all.map(({ link, member }, i) => (self === undefined || member.self || link === "none" ? null :
        svg("line", { class: `link ${link}`, x1: self[0], y1: self[1], x2: at[i][0], y2: at[i][1] })));
    const label = `The members and their connections to ${nodeName(view)}. The table has the same facts.`;
    return svg("svg", { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, role: "img", "aria-label": label },
        ...links, ...all.map((shown, i) => drawNode(shown, at[i], radius, at[i][1] < 95)));
}

/**
 * The member's name, as a link to its own page if it announces a health port.
 * @param {MemberRow} member
 */
function nameOrLink(member) {
    const host = /^([\w.-]+|\[[\da-f:.]+\]):\d+$/i.exec(member.sql_address || "");
    if (member.self || host === null || !member.health_port) {
        return html("bdi", {}, member.name);
    }
    return html("a", { href: `http://${host[1]}:${Number(member.health_port)}/ui` }, html("bdi", {}, member.name));
}

/** @param {Shown} shown */
function row({ member, level, state, current }) {
    return html("tr", {},
        html("th", { scope: "row" }, nameOrLink(member), member.self ? html("small", {}, " this node") : null),
        html("td", {}, html("span", { class: `state ${level}` }, state)),
        html("td", {}, (current && member.role) || UNKNOWN),
        html("td", { class: "number" }, count(current ? member.lag : null)),
        html("td", { class: "number wide" }, milliseconds(current ? member.rtt_ms : null)),
        html("td", { class: "wide" }, (current && member.version) || UNKNOWN));
}

/** @param {Shown[]} all */
function table(all) {
    const headings = [["Node", ""], ["State", ""], ["Role", ""], ["Lag", "number"], ["Round trip", "number wide"],
        ["Version", "wide"]];
    return html("table", {},
        html("thead", {}, html("tr", {},
            ...headings.map(([text, kind]) => html("th", { scope: "col", class: kind }, text)))),
        html("tbody", {}, ...all.map(row)));
}

/**
 * @param {Shown[]} all
 * @param {View} view
 */
function note(all, view) {
    if (all.length === 0) {
        return "";
    }
    if (view.contact !== "live" || (view.report !== null && view.report.members_stale)) {
        return "last known list";
    }
    return all.length > 1 ? `and their connections to ${nodeName(view)}` : "";
}

/** @param {View} view */
export function showMembers(view) {
    const all = describeAll(view);
    update(byId("members-note"), note(all, view));
    if (all.length > 0) {
        update(byId("members"), picture(all, view), table(all));
    } else if (view.contact === "live") {
        update(byId("members"), html("p", { class: "empty" },
            `The cluster has ${count(view.known && view.known.cluster_size)} members. `,
            "Their states need the Lockstep provider and plugin-load-add = lockstep_status."));
    } else {
        update(byId("members"), html("p", { class: "empty" }, "Not known."));
    }
}
