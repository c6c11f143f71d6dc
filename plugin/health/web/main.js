// Requests /health once a second and draws the page. A second timer redraws it while a request hangs, so that old
// figures disappear on time.
import { createCharts } from "./charts.js";
import { byId } from "./dom.js";
import { History } from "./history.js";
import { showMembers } from "./members.js";
import { showConflicts, showEvents, showHeader, showJobs, showSummary, showWork } from "./panels.js";
import { credentials } from "./token.js";

const INTERVAL_MS = 1000;
const TIMEOUT_MS = 3000;
/** The node closes a connection before that. */
const PAST_TIMEOUT_MS = 15000;

const reports = new History();
const showCharts = createCharts();
let drawnAt = 0;

function draw() {
    drawnAt = Date.now();
    const view = reports.view(drawnAt / 1000);
    for (const show of [showHeader, showSummary, showWork, showMembers, showJobs, showConflicts, showEvents]) {
        show(view);
    }
    const span = /** @type {HTMLInputElement} */ (byId("span").querySelector(":checked"));
    showCharts(view, Number(span.value));
}

/**
 * A browser refuses to fetch an address with a password, which the page's own may have for a reverse proxy.
 * @param {string} route
 * @param {number} timeoutMs
 */
function get(route, timeoutMs) {
    return fetch(new URL(route, location.origin + location.pathname),
        { cache: "no-store", headers: credentials(), signal: AbortSignal.timeout(timeoutMs) });
}

/**
 * @param {string} route
 * @param {number} timeoutMs
 * @returns {Promise<{ body: any, status: number | null }>} null for what has not come, or is no JSON
 */
async function fetchJson(route, timeoutMs) {
    const answer = await get(route, timeoutMs).catch(() => null);
    return { body: await answer?.json().catch(() => null) ?? null, status: answer?.status ?? null };
}

/**
 * A node that is not up answers with 503 and the same JSON.
 * @returns {Promise<Report | null>} null: no valid answer
 */
async function request() {
    const { body, status } = await fetchJson("health", TIMEOUT_MS);
    const isReport = typeof body?.answers === "boolean" && Array.isArray(body.problems);
    reports.proxyStatus = isReport || status === 200 ? null : status;
    return isReport ? body : null;
}

/**
 * A link cannot send the token, so this fetches its text and shows that.
 * @param {Event} click
 */
async function openWithToken(click) {
    const route = /** @type {Element} */ (click.target).getAttribute("href");
    if (route === null || Object.keys(credentials()).length === 0) {
        return;
    }
    click.preventDefault();
    const text = await get(route, PAST_TIMEOUT_MS).then((answer) => answer.text()).catch(() => null);
    const type = "text/plain;charset=utf-8";
    location.assign(text === null ? route : URL.createObjectURL(new Blob([text], { type })));
}

async function loadPast() {
    const late = setTimeout(() => { reports.lacksPast = true; }, TIMEOUT_MS);
    const { body: records } = await fetchJson("history", PAST_TIMEOUT_MS);
    clearTimeout(late);
    if (Array.isArray(records)) {
        reports.addRecords(records, Date.now() / 1000);
    } else {
        reports.lacksPast = true;
        setTimeout(loadPast, TIMEOUT_MS);
    }
    draw();
}

async function poll() {
    const started = Date.now();
    const report = await request();
    const elapsed = Date.now() - started;
    setTimeout(poll, Math.min(INTERVAL_MS, INTERVAL_MS - elapsed));
    // An answer that spent a suspension of the computer in a buffer is old.
    reports.add(elapsed <= TIMEOUT_MS ? report : null, Date.now() / 1000);
    draw();
}

poll().then(() => {
    loadPast();
    byId("span").addEventListener("change", draw);
    byId("routes").addEventListener("click", openWithToken);
    document.addEventListener("visibilitychange", draw);
    setInterval(() => Math.abs(Date.now() - drawnAt) > INTERVAL_MS * 1.2 && draw(), INTERVAL_MS / 4);
});
