// Takes the endpoint's token from the link that `lockstepctl page` prints, and keeps it for this tab.
const KEY = "lockstep-token";

/** @returns {string | null} the token; it leaves the address bar, so that a screenshot or a copied link lacks it */
function token() {
    const match = /^#token=([\w.~+/=-]+)$/.exec(location.hash);
    if (match !== null) {
        sessionStorage.setItem(KEY, match[1]);
        history.replaceState(null, "", location.pathname + location.search);
    }
    return sessionStorage.getItem(KEY);
}

/** @returns {Record<string, string>} the headers of a request */
export function credentials() {
    const known = token();
    return known === null ? {} : { Authorization: `Bearer ${known}` };
}

/** @returns {string} the end of a link to another node's page */
export function fragment() {
    const known = token();
    return known === null ? "" : `#token=${known}`;
}
