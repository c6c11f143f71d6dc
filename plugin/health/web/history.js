// Keeps what the reports of /health have said: rates between one report and the next.
// It decides how much is still current. It uses neither the document nor a clock.

/** Seconds that points are kept. */
const KEPT = 900;
/** Seconds after which a report no longer counts as current. */
const CURRENT_FOR = 3.5;
/** No rate is taken over a longer interval. Browsers run a hidden page's timers once a minute. */
const LONGEST_INTERVAL = 90;

/**
 * @param {Report | null} report
 * @returns {Contact}
 */
function contactOf(report) {
    if (report === null) {
        return "no-answer";
    }
    if (!report.answers) {
        return "server-down";
    }
    return report.cluster_status === "Primary" && report.majority_heard !== false ? "live" : "cut-off";
}

/**
 * The growth of a counter; null if it is unknown or was reset.
 * @param {number=} before
 * @param {number=} after
 */
function growth(before, after) {
    return before !== undefined && after !== undefined && before >= 0 && after >= before ? after - before : null;
}

/**
 * Mean and 99th percentile of the commits between two histograms, in ms. The percentile is interpolated in its bucket.
 * @param {Histogram | null=} before
 * @param {Histogram | null=} after
 */
function latency(before, after) {
    const none = { meanLatency: null, p99Latency: null };
    if (!before || !after || before.buckets.length !== after.buckets.length) {
        return none;
    }
    const counts = after.buckets.map(([, n], i) => n - before.buckets[i][1]);
    const total = counts.reduce((sum, n) => sum + n, after.over - before.over);
    if (total <= 0 || counts.some((n) => n < 0) || after.sum < before.sum) {
        return none;
    }
    const mean = (after.sum - before.sum) / total;
    let rank = total * 0.99;
    let p99 = 0;
    for (let i = 0; i < counts.length && rank > 0; i++) {
        p99 += (after.buckets[i][0] - p99) * (counts[i] > rank ? rank / counts[i] : 1);
        rank -= counts[i];
    }
    return { meanLatency: mean * 1000, p99Latency: Math.max(p99, mean) * 1000 };
}

/**
 * A report without the token has all conflicts under one name, so it cannot be compared with one that has names.
 * @param {Report} before
 * @param {Report} after
 * @returns {Map<string, number>}
 */
function newConflicts(before, after) {
    if (before.token !== after.token) {
        return new Map();
    }
    const earlier = new Map(Object.entries(before.conflicts ?? {}));
    return new Map(Object.entries(after.conflicts ?? {})
        .map(([table, n]) => /** @type {[string, number]} */ ([table, n - (earlier.get(table) ?? 0)]))
        .filter(([, n]) => n > 0));
}

/** @param {Report} report */
function lags(report) {
    if (report.members_stale) { // a paused node does not know how far the cluster is
        return { localLag: null, worstLag: null };
    }
    const known = (report.member_rows ?? []).flatMap((m) => (m.stale || m.lag === undefined ? [] : [m.lag]));
    const localLag = growth(report.last_committed, report.ordered_seqno) ?? report.receive_queue ?? null;
    return { localLag, worstLag: known.length > 0 ? Math.max(localLag ?? 0, ...known) : null };
}

/**
 * @param {number} time
 * @returns {Point}
 */
function gap(time) {
    return {
        time, clusterCommits: null, localCommits: null, meanLatency: null, p99Latency: null,
        worstLag: null, localLag: null, paused: null, conflicts: new Map(),
    };
}

/**
 * @param {Report} before
 * @param {Report} after
 * @param {number} seconds
 * @param {number} time
 * @returns {Point}
 */
function between(before, after, seconds, time) {
    /** @param {number | null} amount */
    const rate = (amount) => (amount === null ? null : amount / seconds);
    /** @param {Report} report */
    const seqno = (report) => report.ordered_seqno ?? report.last_committed;
    const pausedNs = rate(growth(before.flow_control_paused_ns, after.flow_control_paused_ns));
    // The seqno of a joiner or a paused donor does not follow the cluster's.
    const following = [before, after].every((report) => report.state !== "Joining" && !report.members_stale);
    return {
        time,
        clusterCommits: following ? rate(growth(seqno(before), seqno(after))) : null,
        localCommits: rate(growth(before.local_commits, after.local_commits)),
        paused: pausedNs === null ? null : Math.min(100, pausedNs / 1e7),
        conflicts: newConflicts(before, after),
        ...latency(before.commit_latency, after.commit_latency),
        ...lags(after),
    };
}

export class History {
    /** @type {Report | null} */
    report = null;
    reportTime = 0;
    /** @type {Report | null} */
    known = null;
    knownTime = 0;
    /** @type {Listing | null} */
    listing = null;
    lacksPast = false;
    /** @type {number | null} */
    proxyStatus = null;
    /** @type {Point[]} */
    points = [];

    /**
     * Takes the node's records of the time before the page was opened. They give points, and are never current.
     * @param {Recorded[]} records the oldest first
     * @param {number} time when they came
     */
    addRecords(records, time) {
        const past = new History();
        this.lacksPast = false;
        records.forEach(({ age_ms: age, report }) => past.add(report, time - age / 1000));
        if (past.known !== null && (this.known === null || past.known.node === this.known.node)) {
            // The first own point is a gap, since it has no report before it.
            const own = this.points.slice(1), begin = own[0]?.time ?? time;
            this.points = [...past.points.filter((p) => p.time < begin), ...own];
        }
    }

    /**
     * @param {Report | null} report null if the request failed
     * @param {number} time when it ended
     */
    add(report, time) {
        // A load balancer in front of the health port may answer from another node.
        if (report?.answers && this.known !== null && report.node !== this.known.node) {
            this.points = [];
            this.report = null;
        }
        this.addPoint(report, time);
        if (report?.answers) {
            this.known = report;
            this.knownTime = time;
        }
        const members = report?.answers ? report.member_rows : report?.last_member_rows;
        if (report !== null && (members || report.answers)) {
            this.listing = members ? { members, port: report.health_port } : null;
        }
        this.report = report;
        this.reportTime = time;
    }

    /**
     * @param {Report | null} report
     * @param {number} time
     */
    addPoint(report, time) {
        const before = this.report;
        const elapsed = time - this.reportTime;
        let point = gap(time);
        if (before !== null && report !== null && contactOf(before) === "live" && contactOf(report) === "live" &&
            before.cluster_state_uuid === report.cluster_state_uuid && elapsed > 0 && elapsed < LONGEST_INTERVAL) {
            const serverMs = growth(before.time_ms, report.time_ms); // free of the network's jitter
            point = between(before, report, serverMs ? serverMs / 1000 : elapsed, time);
        }
        this.points = [...this.points.filter((p) => p.time > time - KEPT && p.time < time), point];
    }

    /**
     * @param {number} now
     * @returns {View}
     */
    view(now) {
        const report = Math.abs(now - this.reportTime) <= CURRENT_FOR ? this.report : null;
        const { known, knownTime, listing, lacksPast, proxyStatus, points } = this;
        return { contact: contactOf(report), report, known, knownTime, listing, lacksPast, proxyStatus, now, points };
    }
}

/**
 * The points of the last seconds.
 * @param {View} view
 * @param {number} seconds
 */
export function recent(view, seconds) {
    return view.points.filter((p) => p.time > view.now - seconds);
}
