// Draws the members as a picture and as a table. A value that is not current is left out, or marked as last known.
import { SYMBOLS, byId, html, svg, update } from "./dom.js";
import { nodeName } from "./findings.js";
import { UNKNOWN, bytes, count, duration, milliseconds, moment, shorten } from "./format.js";
import { links } from "./links.js";
import { fragment } from "./token.js";

/**
 * @typedef {object} Shown
 * @property {MemberRow} member
 * @property {Level} level
 * @property {string} state
 * @property {Link | null=} page
 * @property {boolean} current its role and figures are
 * @property {"up" | "down" | "none"} link its connection to the cluster, as this page's node sees it
 */

const WIDTH = 360;
const HEIGHT = 230;
const NAME_LENGTH = 16;
/** By the reason of a missing node. */
const ABSENCES = new Map([["failed", "Crashed or unreachable"], ["stopped", "Left cleanly"], ["evicted", "Evicted"],
    ["outage", "Not returned"], ["inconsistent", "Left as inconsistent"]]);

/** What the problems with these codes make of a member's state. The first that a member has counts. */
const STATES = [["no-provider", "Not replicating"], ["stuck", "Stalled"], ["stalled", "Stalled"],
    ["commits-stalled", "Stalled"], ["slow", "Catching up"], ["refuses-connections", "Refuses connections"]];

/**
 * The state by the member's problems, which its row may lack: the cluster takes a slow node for a donor.
 * @param {MemberRow} member
 * @param {View} view
 * @returns {{ level: Level, state: string }}
 */
function judge(member, { report }) {
    const own = (report?.problems ?? []).filter(({ node, level }) => node === member.name && level !== "note");
    const named = STATES.find(([code]) => own.some((problem) => problem.code === code));
    const state = member.stalled ? "Stalled" : named?.[1] ?? member.state;
    if (member.stalled || state === "Error" || own.some(({ level }) => level === "error")) {
        return { level: "bad", state };
    }
    return { level: own.length > 0 || state !== "Synced" ? "warning" : "good", state };
}

/**
 * @param {MemberRow} member
 * @param {View} view
 * @returns {Shown}
 */
function describe(member, view) {
    const answers = view.contact === "live" || view.contact === "cut-off";
    if (member.self && view.contact !== "live") {
        const why = member.waits_for_space ? "Disk full" : "Cut off";
        return { member, level: "bad", state: answers ? why : "No answer", current: false,
            link: answers ? "down" : "none" };
    }
    if (!answers) {
        return { member, level: "unknown", state: "Unknown", current: false, link: "none" };
    }
    if (!member.reachable) {
        const silence = member.silent_seconds === undefined ? "" : ` for ${duration(member.silent_seconds)}`;
        const level = view.contact === "live" ? "bad" : "unknown";
        return { member, level, state: `Unreachable${silence}`, current: false, link: "down" };
    }
    if (member.stale && member.self && view.report?.state) {
        const { level, state } = judge({ ...member, state: view.report.state }, view);
        return { member, level: level === "good" ? "warning" : level, state, current: false, link: "up" };
    }
    if (member.stale || view.contact !== "live") {
        return { member, level: "unknown", state: "Unknown", current: false, link: "up" };
    }
    const drained = member.drained || (member.self && view.report?.disabled);
    const { level, state } = judge(member, view);
    return { member, level, state: state + (drained ? ", drained" : ""), current: true, link: "up" };
}

/**
 * @param {MissingRow} missing
 * @param {View} view
 * @returns {Shown}
 */
function describeMissing({ name, reason, arbitrator, replica, site, disks = [] }, view) {
    const member = { name, uuid: "", role: arbitrator ? "arbitrator" : replica ? "replica" : "", state: "",
        reachable: false, stale: true, weight: 0, site };
    if (view.contact !== "live") {
        return { member, level: "unknown", state: "Unknown", current: false, link: "none" };
    }
    const full = reason !== "stopped" && reason !== "evicted" && disks.some((disk) => disk.full);
    return { member, level: reason === "failed" && !replica ? "bad" : "warning",
        state: full ? "Disk full" : ABSENCES.get(reason) ?? "Missing", current: false, link: "none" };
}

/**
 * @param {View} view
 * @returns {Shown[]}
 */
function describeAll(view) {
    const rows = view.listing?.members ?? [];
    const missing = view.known?.missing ?? [];
    return [...rows.map((member) => describe({ ...member, role: roleOf(member, view) }, view)),
        ...missing.map((m) => describeMissing(m, view))]
        .sort((a, b) => a.member.name.localeCompare(b.member.name, "en", { numeric: true }));
}

/**
 * Which voter leads the protocol is nothing to an operator. Under a release that names no writer, the leader is it.
 * @param {MemberRow} member
 * @param {View} view
 */
function roleOf({ role = "", writer }, view) {
    const namesWriter = view.known?.writer_name !== undefined;
    if (writer || (role === "leader" && !namesWriter)) {
        return "writer";
    }
    return role === "leader" ? "voter" : role;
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
 * @param {string[]} names of all members
 */
function drawNode({ member, level, state, current }, [x, y], radius, names) {
    const role = (current && member.role) || "";
    const briefState = state.replace(/( for |\/).*/, "").replace(/.*(,| or) /, "").toLowerCase();
    const caption = [state === "Synced" ? role : briefState, member.self ? "this node" : ""];
    const labelY = y < 95 ? -radius - 25 : radius + 21;
    return svg("g", { class: `node ${level} ${role}`, transform: `translate(${x.toFixed(1)} ${y.toFixed(1)})` },
        svg("title", {}, `${member.name}: ${state}`),
        role === "writer" ? svg("circle", { class: "ring", r: radius + 5 }) : null,
        member.role === "arbitrator" ?
            svg("rect", { class: "body", x: -radius * 0.8, y: -radius * 0.8, width: radius * 1.6, height: radius * 1.6,
                rx: 4, transform: "rotate(45)" }) :
            svg("circle", { class: "body", r: radius }),
        svg("text", { class: "symbol" }, SYMBOLS[level]),
        svg("text", { class: "name", y: labelY }, shorten(member.name, names, NAME_LENGTH)),
        radius < 16 ? null : svg("text", { class: "caption", y: labelY + 14 }, caption.filter(Boolean).join(" · ")));
}

/**
 * @param {Shown[]} all
 * @param {View} view
 */
function picture(all, view) {
    const at = places(all.length);
    const radius = all.length <= 4 ? 21 : all.length <= 6 ? 16 : 11;
    // A node knows only its own connections. Lines from it alone would make the other nodes look disconnected.
    const [x, y] = [0, 1].map((axis) => (at.reduce((sum, place) => sum + place[axis], 0) / at.length).toFixed(1));
    const lines = all.map(({ link }, i) => (link === "none" ? null :
        svg("line", { class: `link ${link}`, x1: x, y1: y, x2: at[i][0], y2: at[i][1] })));
    const names = all.map(({ member }) => member.name);
    const hub = lines.some(Boolean) ? svg("circle", { class: "hub", cx: x, cy: y, r: 5 }) : null;
    const label = `The cluster as ${nodeName(view)} sees it. The table has the same facts.`;
    return svg("svg", { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, role: "img", "aria-label": label },
        ...lines, hub, ...all.map((shown, i) => drawNode(shown, at[i], radius, names)));
}

/** @param {Shown} shown */
function nameOrLink({ member, page }) {
    const name = html("bdi", {}, member.name);
    return page ? html("a", { href: page.url + fragment() }, name) : name;
}

/**
 * A replica's lag in seconds stays true while it is cut off, because it grows.
 * @param {Shown} shown
 * @param {View} view
 */
function lag({ member, current }, view) {
    const seqnos = count(current ? member.lag : null), seconds = member.lag_seconds;
    if (seconds === undefined || !(view.contact === "live" || view.contact === "cut-off")) {
        return seqnos;
    }
    const time = seconds < 10 ? `${seconds.toFixed(1)} s` : duration(seconds);
    return seqnos === UNKNOWN ? time : `${seqnos} (${time})`;
}

/**
 * @param {Shown} shown
 * @param {View} view
 * @param {boolean} hasSites
 */
function row(shown, view, hasSites) {
    const { member, level, state, current } = shown;
    const free = current && member.disks ? bytes(Math.min(...member.disks.map((disk) => disk.free_bytes))) : UNKNOWN;
    return html("tr", {},
        html("th", { scope: "row" }, nameOrLink(shown), member.self ? html("small", {}, " this node") : null),
        html("td", {}, html("span", { class: `state ${level}` }, state)),
        html("td", {}, ((current || member.role === "replica") && member.role) || UNKNOWN),
        hasSites ? html("td", {}, member.site || "default") : null,
        html("td", { class: "number" }, lag(shown, view)),
        html("td", { class: "number wide" }, count(current ? member.connections : null)),
        html("td", { class: "number wide" }, milliseconds(current ? member.rtt_ms : null)),
        html("td", { class: "number wide" }, free),
        html("td", { class: "wide" }, (current && member.version) || UNKNOWN));
}

/**
 * @param {Shown[]} all
 * @param {View} view
 */
function table(all, view) {
    const hasSites = all.some(({ member }) => member.site);
    const headings = [["Node", ""], ["State", ""], ["Role", ""], ...(hasSites ? [["Site", ""]] : []), ["Lag", "number"],
        ["Connections", "number wide"], ["Round trip", "number wide"], ["Free disk", "number wide"],
        ["Version", "wide"]];
    return html("table", {},
        html("thead", {}, html("tr", {},
            ...headings.map(([text, kind]) => html("th", { scope: "col", class: kind }, text)))),
        html("tbody", {}, ...all.map((shown) => row(shown, view, hasSites))));
}

/**
 * @param {Shown[]} all
 * @param {View} view
 */
function note(all, view) {
    if (all.length === 0) {
        return "";
    }
    if (view.contact !== "live" || view.report?.members_stale) {
        return "last known list";
    }
    return all.length > 1 ? `as ${nodeName(view)} sees them` : "";
}

/** @param {View} view */
function lastMove({ contact, report }) {
    if (contact !== "live" || !report?.writer_name || !report.writer_reason) {
        return "";
    }
    const time = report.writer_since ? ` (at ${moment(report.writer_since, Date.now() / 1000)})` : "";
    return `${report.writer_name} is the writer: ${report.writer_reason}${time}.`;
}

/**
 * @param {Shown[]} all
 * @param {View} view
 */
function withPages(all, { listing }) {
    const pages = links(all.map(({ member }) => member), location.hostname, listing?.port);
    return all.map((shown, i) => ({ ...shown, page: pages[i] }));
}

/** @param {Shown[]} all */
function tunnels(all) {
    const commands = all.flatMap(({ page }) => (page?.tunnel ? [html("code", {}, page.tunnel)] : []));
    return commands.length === 0 ? [] :
        [html("p", {}, "This page has come through a tunnel, and its links need one to each node:"), ...commands];
}

/** @param {View} view */
export function showMembers(view) {
    update(byId("writer"), lastMove(view));
    const all = withPages(describeAll(view), view);
    update(byId("members-note"), note(all, view));
    update(byId("tunnels"), ...tunnels(all));
    if (view.listing !== null) {
        update(byId("members"), picture(all, view), table(all, view));
    } else if (view.contact === "live") {
        update(byId("members"), html("p", { class: "empty" },
            `The cluster has ${count(view.known?.cluster_size)} members. `,
            "Their states need the Lockstep provider and plugin-load-add = lockstep_status."));
    } else {
        update(byId("members"), html("p", { class: "empty" }, "Not known."));
    }
}
