// Draws the header, the summary, work in progress, jobs, conflicts and events.
import { SYMBOLS, byId, html, printable, update } from "./dom.js";
import { findings, nodeName, waitingWrites } from "./findings.js";
import { bytes, clock, count, duration, moment, percent } from "./format.js";
import { recent } from "./history.js";

/**
 * The report, if the server answers now. What it says of itself is current even without quorum.
 * @param {View} view
 */
function answered(view) {
    return view.report?.answers ? view.report : null;
}

/** @param {string} text */
function empty(text) {
    return html("p", { class: "empty" }, text);
}

/** @type {Record<string, string>} */
const WHY_HIDDEN = {
    none: "Names of tables and accounts are hidden. Open the link that 'lockstepctl page' prints.",
    wrong: "Names are hidden, because this node has another token. Open the link that 'lockstepctl page' prints there.",
    unset: "Names are hidden, because this node cannot read its token. Run 'lockstepctl page' there.",
};

/** @param {View} view */
export function showHeader(view) {
    const cluster = view.known?.cluster_name;
    update(byId("source"), cluster ? html("b", {}, cluster) : null, ` seen from ${nodeName(view)}`);
    const fresh = answered(view) !== null;
    const last = view.known === null ? "No data" : `No data since ${clock(view.knownTime)}`;
    update(byId("updated"), html("span", { class: `state ${fresh ? "good" : "bad"}` },
        fresh ? `Updated ${clock(view.knownTime)}` : last));
    update(byId("token"), WHY_HIDDEN[view.known?.token ?? ""] ?? null);
    update(byId("charts-note"), view.lacksPast ? "earlier figures have not arrived; asking again" : null);
    document.body.dataset.contact = view.contact;
}

/** @param {View} view */
export function showSummary(view) {
    const [first, ...others] = findings(view);
    byId("summary").className = first.level;
    update(byId("symbol"), SYMBOLS[first.level]);
    update(byId("headline"), first.title);
    update(byId("findings"), ...first.details.map((detail) => html("p", {}, detail)),
        others.length === 0 ? null : html("ul", {}, ...others.map((other) => html("li", {},
            html("b", { class: `state ${other.level}` }, `${other.title}.`), ` ${other.details.join(" ")}`))));
    document.title = printable(`${SYMBOLS[first.level]} ${first.title} · Lockstep`);
}

/**
 * @param {string} title
 * @param {string} figures
 * @param {number | null} share from 0 to 1; null if it is not known
 */
function task(title, figures, share) {
    return html("div", { class: "task" }, html("b", {}, title), html("span", {}, figures),
        share === null ? null : html("progress", { "aria-label": title, max: 1, value: share.toFixed(3) }));
}

/**
 * @param {LongDdl | Build} ddl
 * @param {string} effect on writers
 */
function ddlTask(ddl, effect) {
    const name = `${ddl.statement || "DDL"}${ddl.table ? ` on ${ddl.table}` : ""}`;
    const parts = [`running for ${duration(ddl.seconds)}`, ddl.node && `from ${ddl.node}`, effect];
    return task(name, parts.filter(Boolean).join(" · "), null);
}

/**
 * @param {LongDdl} ddl
 * @param {string} writes that wait
 */
function blockingTask(ddl, writes) {
    return ddlTask(ddl, `${writes} wait${ddl.reason ? `, because ${ddl.reason}` : ""}`);
}

/** @param {BuildPart} part */
function partTask({ node, state, rows, percent: done }) {
    if (rows) {
        return task(node, `${count(rows)} rows copied`, null);
    }
    if (done) {
        return task(node, percent(done), done / 100);
    }
    return task(node, state === "later" ? "will execute it afterwards" : state,
        state === "ready" || state === "finishing" ? 1 : null);
}

/** @param {Build} build */
function buildTask(build) {
    return html("div", {}, ddlTask(build, `writes to this table ${build.writers_wait ? "wait" : "go on"}`),
        html("div", { class: "subtasks" }, ...build.nodes.map(partTask)));
}

/**
 * @param {Transfer} transfer
 * @param {string=} joiner if it is not this node's transfer
 */
function transferTask(transfer, joiner) {
    const { kind, peer, phase, done, total, rate } = transfer;
    const title = [kind, peer && `${transfer.role === "donor" ? "to" : "from"} ${peer}`, joiner && `to ${joiner}`]
        .filter(Boolean).join(" ");
    /** @param {number} n */
    const amount = (n) => (transfer.unit === "bytes" ? bytes(n) : `${count(n)} write-sets`);
    if (phase === "waiting") {
        return task(title, "waiting to begin", null);
    }
    if (phase === "preparing") {
        return task(title, `${amount(done)} copied; the joiner prepares the data`, 1);
    }
    const whole = `${kind === "SST" ? `${amount(done)} of about` : `${count(done)} of`} ${amount(total)}`;
    const parts = [
        total > 0 ? `${percent(Math.floor((100 * done) / total))} · ${whole}` : amount(done),
        rate ? `${amount(rate)}/s` : "",
        typeof transfer.seconds_left === "number" ? `${duration(transfer.seconds_left)} left` : "",
    ];
    return task(title, parts.filter(Boolean).join(" · "), total > 0 ? done / total : null);
}

/** @param {View} view */
export function showWork(view) {
    const report = answered(view);
    /** @type {Partial<Report>} */
    const { transfer, long_ddl: ddl, ddl_builds: builds, member_rows: members = [] } = report ?? {};
    const others = members.flatMap((m) => (
        m.transfer?.role === "joiner" && transfer?.peer !== m.name ? [transferTask(m.transfer, m.name)] : []));
    const tasks = [ddl && report ? blockingTask(ddl, waitingWrites(report)) : null, ...(builds ?? []).map(buildTask),
        transfer ? transferTask(transfer) : null, ...others];
    byId("running").hidden = !tasks.some(Boolean);
    update(byId("work"), ...tasks);
}

/** @param {View} view */
export function showJobs(view) {
    /** @type {Partial<Report>} */
    const { jobs = {}, undo_window_seconds: undo } = answered(view) ?? {};
    const lines = Object.values(jobs).flatMap(({ summary }) => (summary ? [html("p", {}, `${summary}.`)] : []));
    if (undo !== undefined) {
        lines.push(html("p", {}, `Undo reaches back ${duration(undo)} on this node.`));
    }
    byId("jobs-card").hidden = lines.length === 0;
    update(byId("jobs"), ...lines);
}

/**
 * @param {Record<string, number>} conflicts
 * @param {Point[]} points
 */
function conflictTable(conflicts, points) {
    const seconds = points.length > 0 ? Math.round(points[points.length - 1].time - points[0].time) : 0;
    /** @param {string} table */
    const recently = (table) => points.reduce((n, p) => n + (p.conflicts.get(table) ?? 0), 0);
    const rows = Object.entries(conflicts)
        .map(([table, total]) => ({ table, total, last: recently(table) }))
        .sort((a, b) => b.total - a.total || a.table.localeCompare(b.table));
    // A table's name has a dot. The node sums up under "other" what it does not name.
    const rest = rows.length === 1 ? "(names are hidden)" : "(other tables)";
    return html("table", {},
        html("thead", {}, html("tr", {}, html("th", { scope: "col", colspan: 2 }, "Table"),
            html("th", { scope: "col", class: "number" }, seconds < 55 ? `Last ${seconds} s` : "Last minute"),
            html("th", { scope: "col", class: "number" }, "Since start"))),
        html("tbody", {}, ...rows.map(({ table, total, last }) => html("tr", {},
            html("th", { scope: "row" }, html("bdi", {}, table === "other" ? rest : table)),
            html("td", { class: "share" },
                html("progress", { max: rows[0].total, value: total, "aria-hidden": "true" })),
            html("td", { class: "number" }, count(last)),
            html("td", { class: "number" }, count(total))))));
}

/** @param {View} view */
export function showConflicts(view) {
    const report = answered(view);
    update(byId("conflicts-note"), `lost on ${nodeName(view)}`);
    if (!report?.conflicts) {
        update(byId("conflicts"), empty("Not known."));
    } else if (Object.keys(report.conflicts).length === 0) {
        update(byId("conflicts"), empty(`No transaction has lost a conflict on ${nodeName(view)}. ` +
            "Each node counts those of its own clients, and 'lockstepctl conflicts' lists all."));
    } else {
        update(byId("conflicts"), conflictTable(report.conflicts, recent(view, 60)));
    }
}

/**
 * Events carry their time, so they stay when the node is down. They may explain why.
 * @param {View} view
 */
export function showEvents(view) {
    // Where the writer has events of its own, an election is nothing to an operator.
    const hidden = view.known?.writer_reason ? "leader" : "";
    const events = view.known?.events?.filter(({ kind }) => kind !== hidden);
    update(byId("events-note"), events && answered(view) === null ? `until ${clock(view.knownTime)}` : "");
    if (!events || events.length === 0) {
        update(byId("events"), empty(events ? "No events." : "Not known."));
        return;
    }
    update(byId("events"), html("ol", {}, ...events.toReversed().map((event) => html("li", {},
        html("time", {}, moment(event.time_ms / 1000, view.now)),
        html("span", { class: event.level === "warning" ? "state warning" : "" }, event.text)))));
}
