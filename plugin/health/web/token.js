// Takes the endpoint's token from the link that `lockstepctl page` prints, and keeps it for this tab.
const KEY = "lockstep-token";

/** @type {string | null} */
let kept = null;

/**
 * A browser may refuse site storage. The token then lasts until a reload.
 * @param {string | null} given
 */
function keep(given) {
    kept = given ?? kept;
    try {
        if (given !== null) {
            sessionStorage.setItem(KEY, given);
        }
        kept ??= sessionStorage.getItem(KEY);
    } catch {
        // `kept` has it.
    }
}

/** @returns {string | null} the token; it leaves the address bar, so that a screenshot or a copied link lacks it */
function token() {
    const match = /^#token=([\w.~+/=-]+)$/.exec(location.hash);
    keep(match?.[1] ?? null);
    if (match !== null) {
        history.replaceState(null, "", location.pathname + location.search);
    }
    return kept;
}

/** @returns {Record<string, string>} the headers of a request. Authorization stays free for a reverse proxy */
export function credentials() {
    const known = token();
    return known === null ? {} : { "Lockstep-Token": known };
}

/** @returns {string} the end of a link to another node's page */
export function fragment() {
    const known = token();
    return known === null ? "" : `#token=${known}`;
}
