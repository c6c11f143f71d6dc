// The types that the page's modules share. Report is the body of /health; see docs/reference/health-api.md.

type Level = "good" | "warning" | "bad" | "unknown";

interface Disk {
    free_bytes: number;
    full: boolean;
}

interface MemberRow {
    name: string;
    uuid: string;
    self?: boolean;
    role?: string;
    writer?: boolean;
    connections?: number;
    state: string;
    reachable: boolean;
    stale: boolean;
    silent_seconds?: number;
    lag?: number;
    lag_seconds?: number;
    site?: string;
    version?: string;
    drained?: boolean;
    stalled?: boolean;
    weight: number;
    sql_address?: string;
    health_port?: number;
    rtt_ms?: number;
    disks?: Disk[];
    waits_for_space?: boolean;
    transfer?: Transfer;
}

interface MissingRow {
    name: string;
    reason: string;
    disks?: Disk[];
    arbitrator?: boolean;
    replica?: boolean;
    site?: string;
}

interface Problem {
    code: string;
    level: "error" | "warning" | "note";
    node?: string;
    title: string;
    detail?: string;
}

interface Transfer {
    kind: string;
    role?: string;
    peer?: string;
    phase?: string;
    unit?: string;
    done: number;
    total: number;
    rate?: number;
    seconds_left?: number | null;
}

interface LongDdl {
    table?: string;
    statement?: string;
    seconds: number;
    node?: string;
    reason?: string;
    built_ahead?: boolean;
    advice?: string;
}

interface BuildPart {
    node: string;
    state: string;
    percent?: number;
    rows?: number;
}

interface Build {
    table: string;
    statement?: string;
    seconds: number;
    node?: string;
    writers_wait: boolean;
    nodes: BuildPart[];
}

interface ClusterEvent {
    time_ms: number;
    kind: string;
    level: string;
    text: string;
}

interface Histogram {
    buckets: [number, number][];
    over: number;
    sum: number;
}

/** A field is absent if the server does not answer, lacks the status plugin, or has another provider. */
interface Report {
    up: boolean;
    answers: boolean;
    donor: boolean;
    disabled: boolean;
    token?: string;
    reasons: string[];
    problems: Problem[];
    summary?: { title: string; detail: string };
    missing?: MissingRow[];
    undo_window_seconds?: number;
    jobs?: Record<string, { summary?: string }>;
    time_ms?: number;
    node?: string;
    state?: string;
    read_only?: boolean;
    cluster_name?: string;
    cluster_status?: string;
    cluster_size?: number;
    cluster_state_uuid?: string;
    majority_heard?: boolean;
    writer_name?: string;
    writer_reason?: string;
    writer_since?: number;
    members_stale?: boolean;
    member_rows?: MemberRow[];
    last_member_rows?: MemberRow[];
    health_port?: number;
    last_committed?: number;
    ordered_seqno?: number;
    receive_queue?: number;
    local_commits?: number;
    commit_latency?: Histogram | null;
    flow_control_paused_ns?: number;
    conflicts?: Record<string, number> | null;
    events?: ClusterEvent[];
    transfer?: Transfer | null;
    long_ddl?: LongDdl | null;
    ddl_builds?: Build[] | null;
}

/** An item of /history. Its report has only the fields that the charts need. */
interface Recorded {
    age_ms: number;
    report: Report;
}

/** How much of the page is current: all; only what the node knows of itself; or nothing, for one of two causes. */
type Contact = "live" | "cut-off" | "server-down" | "no-answer";

/** The figures of one interval. A figure that is not known is null, and is a gap in its chart. */
interface Point {
    /** Seconds since 1970, by the browser's clock. */
    time: number;
    clusterCommits: number | null;
    localCommits: number | null;
    meanLatency: number | null;
    p99Latency: number | null;
    worstLag: number | null;
    localLag: number | null;
    paused: number | null;
    /** New conflicts by table. */
    conflicts: Map<string, number>;
}

interface Listing {
    members: MemberRow[];
    /** Of this page's endpoint, on its node. */
    port?: number;
}

interface Link {
    url: string;
    /** The command that opens the tunnel through which it leads; null: it is direct. */
    tunnel: string | null;
}

/** All that the page is drawn from. */
interface View {
    contact: Contact;
    /** The current report; null without an answer. */
    report: Report | null;
    /** The latest report in which the server answered, and its time. */
    known: Report | null;
    knownTime: number;
    /** The latest list of members, which a daemon keeps while its server is down; null: there has been none. */
    listing: Listing | null;
    /** The node's records of the time before have yet to come, although they were asked for. */
    lacksPast: boolean;
    /** The HTTP status of the last answer if that was no report, as from a reverse proxy. */
    proxyStatus: number | null;
    now: number;
    points: Point[];
}

interface Finding {
    level: Level | "note";
    title: string;
    details: string[];
}
