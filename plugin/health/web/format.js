// Formats numbers, sizes, durations and times for people. An unknown value becomes a dash.

export const UNKNOWN = "–";

/** @param {number | null | undefined} n */
export function count(n) {
    if (typeof n !== "number") {
        return UNKNOWN;
    }
    return n.toLocaleString("en-US", { maximumFractionDigits: n < 10 ? 1 : 0 });
}

/**
 * At most five characters, for an axis.
 * @param {number} n
 */
export function compact(n) {
    if (n >= 1e6) {
        return `${count(n / 1e6)}M`;
    }
    return n >= 1e3 ? `${count(n / 1e3)}k` : String(Number(n.toPrecision(3)));
}

/**
 * @param {number} n
 * @param {string} noun
 */
export function plural(n, noun) {
    return `${count(n)} ${noun}${n === 1 ? "" : "s"}`;
}

/** @param {number | null | undefined} ms */
export function milliseconds(ms) {
    if (typeof ms !== "number") {
        return UNKNOWN;
    }
    return ms >= 1000 ? `${count(ms / 1000)} s` : `${ms < 1 ? Number(ms.toFixed(2)) : count(ms)} ms`;
}

/** @param {number | null} share from 0 to 100 */
export function percent(share) {
    return share === null ? UNKNOWN : `${Math.round(share)}%`;
}

/** @param {number} n */
export function bytes(n) {
    const units = ["B", "KiB", "MiB", "GiB", "TiB"];
    const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(n, 1)) / 10));
    return `${count(n / 1024 ** power)} ${units[power]}`;
}

/** @param {number} seconds */
export function duration(seconds) {
    const s = Math.max(0, Math.floor(seconds));
    if (s >= 3600) {
        return `${Math.floor(s / 3600)} h ${Math.floor(s / 60) % 60} min`;
    }
    return s >= 60 ? `${Math.floor(s / 60)} min ${s % 60} s` : `${s} s`;
}

/**
 * The local time of day.
 * @param {number} time seconds since 1970
 */
export function clock(time) {
    return new Date(time * 1000).toLocaleTimeString("en-GB");
}

/**
 * The same, with the date unless it is today's.
 * @param {number} time
 * @param {number} now
 */
export function moment(time, now) {
    const date = new Date(time * 1000);
    if (date.toDateString() === new Date(now * 1000).toDateString()) {
        return clock(time);
    }
    return `${date.toLocaleDateString("en-GB", { day: "numeric", month: "short" })} ${clock(time)}`;
}

/**
 * Makes a sentence of a reason from the server. A name such as read_only keeps its case.
 * @param {string} text
 */
export function sentence(text) {
    const capitalised = text.replace(/^[a-z]+[ :]/, (word) => word[0].toUpperCase() + word.slice(1));
    return capitalised.endsWith(".") ? capitalised : `${capitalised}.`;
}

/**
 * Shortens a name for the picture, so that it still differs from the other names. A domain goes first.
 * @param {string} name
 * @param {string[]} all names
 * @param {number} length
 */
export function shorten(name, all, length) {
    if (Array.from(name).length <= length) {
        return name;
    }
    /** @param {(text: string) => string} cut */
    const isDistinct = (cut) => all.every((other) => other === name || cut(other) !== cut(name));
    /** @param {string} text */
    const host = (text) => text.split(".")[0];
    const letters = Array.from(isDistinct(host) ? host(name) : name);
    if (letters.length <= length) {
        return letters.join("");
    }
    const differences = all.map((other) => {
        const others = Array.from(other);
        return letters.findIndex((letter, i) => letter !== others[i]);
    });
    // What stays ends just after the place where the most similar name differs.
    const end = Math.min(letters.length, Math.max(...differences, length - 4) + 3);
    const head = end < length ? letters.slice(0, end) : ["…", ...letters.slice(end - length + 2, end)];
    return head.join("") + (end < letters.length ? "…" : "");
}
