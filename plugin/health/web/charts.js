// The charts over time, each with its current figures. The pointer or the arrow keys read earlier ones.
import { byId, html, update } from "./dom.js";
import { clock, compact, count, milliseconds, percent } from "./format.js";
import uPlot from "./vendor/uplot/uPlot.esm.js";

/**
 * @typedef {object} Kind
 * @property {string} id
 * @property {string} title
 * @property {string} unit
 * @property {[Exclude<keyof Point, "time" | "conflicts">, string][]} series each figure and its label
 * @property {(value: number | null) => string} format
 * @property {number} top the least height of the scale, so that noise looks small
 */

/** @type {Kind[]} */
const KINDS = [
    { id: "commits", title: "Commits", unit: "per second", format: count, top: 10,
        series: [["clusterCommits", "cluster"], ["localCommits", "this node"]] },
    { id: "latency", title: "Commit latency", unit: "ms, until ordered", format: milliseconds, top: 1,
        series: [["meanLatency", "mean"], ["p99Latency", "p99"]] },
    { id: "lag", title: "Lag", unit: "write-sets to apply", format: count, top: 10,
        series: [["worstLag", "slowest node"], ["localLag", "this node"]] },
    { id: "flow-control", title: "Flow control", unit: "% of the time", format: percent, top: 100,
        series: [["paused", "paused"]] },
];
const HEIGHT = 130;

/**
 * A function, so that each redraw follows the colour scheme.
 * @param {string} name
 */
function colour(name) {
    return () => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();
}

/**
 * @param {Kind} kind
 * @param {() => void} onCursor
 * @returns {uPlot.Options}
 */
function plotOptions(kind, onCursor) {
    const axis = { stroke: colour("muted"), font: "11px system-ui, sans-serif", ticks: { show: false }, gap: 4 };
    return {
        width: 300,
        height: HEIGHT,
        padding: [8, 6, 0, 0],
        legend: { show: false },
        cursor: { y: false, drag: { x: false, y: false }, points: { show: false } },
        hooks: { setCursor: [onCursor] },
        scales: {
            x: { time: true, auto: false },
            y: { range: (_, __, max) => [0, kind.top === 100 ? 100 : Math.max(kind.top, (max ?? 0) * 1.15)] },
        },
        axes: [
            { ...axis, size: 20, space: 64, grid: { show: false }, incrs: [20, 30, 60, 120, 300, 600],
                values: timeLabels },
            { ...axis, size: 38, space: 26, grid: { stroke: colour("line"), width: 1 },
                values: (_, values) => values.map(compact) },
        ],
        series: [{}, ...kind.series.map((_, i) => ({
            stroke: colour(`series${i}`),
            fill: i === 0 ? colour("area") : undefined,
            dash: i === 0 ? undefined : [5, 3],
            width: 1.75,
            points: { show: false, size: 4, fill: colour(`series${i}`), filter: isolatedPoints },
        }))],
    };
}

/**
 * Leaves out a label that the right edge would cut.
 * @param {uPlot} plot
 * @param {number[]} times
 */
function timeLabels(plot, times) {
    const { min = 0, max = 0 } = plot.scales.x;
    const fits = times.map((time) => plot.valToPos(max, "x") - plot.valToPos(time, "x") > 24);
    return times.map((time, i) => (fits[i] ? clock(time).slice(0, max - min <= 60 ? 8 : 5) : ""));
}

/**
 * A value between two gaps has no line, so it gets a dot.
 * @param {uPlot} plot
 * @param {number} series
 */
function isolatedPoints(plot, series) {
    const values = /** @type {(number | null)[]} */ (plot.data[series]);
    /** @param {number} i */
    const has = (i) => typeof values[i] === "number";
    return values.flatMap((_, i) => (has(i) && !has(i - 1) && !has(i + 1) ? [i] : []));
}

class Chart {
    /** @type {Point[]} */
    points = [];
    /**
     * The latest point, if it is current.
     * @type {Point | undefined}
     */
    current;
    /**
     * The time of the point that the keyboard has chosen.
     * @type {number | null}
     */
    chosen = null;
    when = html("small", {});
    figures = html("dl", {});

    /**
     * @param {Kind} kind
     * @param {HTMLElement} parent
     */
    constructor(kind, parent) {
        this.kind = kind;
        const area = html("div", { class: "plot", tabindex: 0, role: "group",
            "aria-label": `Chart of ${kind.title}. The left and right arrow keys read earlier values.` });
        parent.append(html("article", { class: "card", id: kind.id },
            html("h3", {}, kind.title, " ", this.when), this.figures, area));
        this.plot = new uPlot(plotOptions(kind, () => this.showFigures()), [[], ...kind.series.map(() => [])], area);
        area.addEventListener("keydown", (event) => this.onKey(event));
        area.addEventListener("focus", () => this.figures.setAttribute("aria-live", "polite"));
        area.addEventListener("blur", () => {
            this.figures.removeAttribute("aria-live");
            this.choose(undefined);
        });
        // A finger never leaves the chart as a pointer does, and the figures would stay in the past.
        area.addEventListener("touchend", (event) => event.cancelable && event.preventDefault());
        new ResizeObserver(() => this.plot.setSize({ width: area.clientWidth, height: HEIGHT })).observe(area);
    }

    /** @param {KeyboardEvent} event */
    onKey(event) {
        const found = this.points.findIndex((p) => p.time === this.chosen);
        const at = found >= 0 ? found : this.points.length;
        const next = new Map([["ArrowLeft", Math.max(0, at - 1)], ["ArrowRight", at + 1], ["Home", 0], ["End", -1],
            ["Escape", -1]]).get(event.key);
        if (next !== undefined && !event.altKey && !event.ctrlKey && !event.metaKey) {
            event.preventDefault();
            this.choose(this.points[next]);
        }
    }

    /** @param {Point | undefined} point undefined returns to the present */
    choose(point) {
        this.chosen = point?.time ?? null;
        this.plot.setCursor({ left: point ? this.plot.valToPos(point.time, "x") : -10, top: 0 });
    }

    showFigures() {
        const index = this.plot.cursor.idx;
        const earlier = this.points.find((p, i) => (this.chosen === null ? i === index : p.time === this.chosen));
        const point = earlier ?? this.current;
        update(this.when, earlier ? `at ${clock(earlier.time)}` : this.kind.unit);
        this.when.classList.toggle("earlier", Boolean(earlier));
        update(this.figures, ...this.kind.series.map(([key, label], i) => html("div", { class: `series${i}` },
            html("dt", {}, label), html("dd", {}, this.kind.format(point?.[key] ?? null)))));
    }

    /**
     * @param {View} view
     * @param {number} span seconds
     */
    show(view, span) {
        const end = Math.max(view.now - 1, view.points.at(-1)?.time ?? 0);
        this.points = view.points.filter((p) => p.time >= end - span);
        this.current = view.contact === "live" ? this.points.at(-1) : undefined;
        this.plot.batch(() => {
            const columns = this.kind.series.map(([key]) => this.points.map((p) => p[key]));
            this.plot.setData([this.points.map((p) => p.time), ...columns], false);
            this.plot.setScale("x", { min: end - span, max: end });
        });
        if (this.chosen !== null) {
            this.choose(this.points.find((p) => p.time === this.chosen));
        }
        this.showFigures();
    }
}

/**
 * Creates the charts.
 * @returns {(view: View, span: number) => void} updates them
 */
export function createCharts() {
    const charts = KINDS.map((kind) => new Chart(kind, byId("charts")));
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => {
        charts.forEach((chart) => chart.plot.redraw(false, true));
    });
    return (view, span) => charts.forEach((chart) => chart.show(view, span));
}
