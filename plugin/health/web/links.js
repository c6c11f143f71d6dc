// Decides where the link to another node's page leads. It does not use the document.

/** The local port of the tunnel to the first node; each further node has the next. */
const FIRST_TUNNEL_PORT = 9211;

/** @param {string} host */
function isLoopback(host) {
    return /^(localhost|127(\.\d+){3}|\[::1\])$/i.test(host);
}

/**
 * @param {string=} address HOST:PORT
 * @returns {string | null}
 */
function hostOf(address) {
    return address?.match(/^(\w[\w.-]*|\[[\da-f:.]+\]):\d+$/i)?.[1] ?? null;
}

/**
 * A page on the loopback address has come through a tunnel. Its links lead through tunnels too, because the browser
 * may not reach the nodes, and would send them the token in clear text.
 * @param {MemberRow[]} members in the same order on every node's page
 * @param {string} pageHost the host in this page's address
 * @param {number=} ownPort that of this page's endpoint on its node
 * @returns {(Link | null)[]} for each member; null: it has no page, or none that is known
 */
export function links(members, pageHost, ownPort) {
    const ownHost = hostOf(members.find(({ self }) => self)?.sql_address);
    return members.map((member, place) => {
        const host = hostOf(member.sql_address);
        // A daemon without PROCESS announces no port. On this machine, ours would lead back to this page.
        const port = Number(member.health_port || (host === ownHost ? 0 : ownPort));
        if (member.self || host === null || !(port > 0)) {
            return null;
        }
        if (!isLoopback(pageHost) || isLoopback(host)) {
            return { url: `http://${host}:${port}/ui`, tunnel: null };
        }
        const local = FIRST_TUNNEL_PORT + place;
        return { url: `http://localhost:${local}/ui`,
            tunnel: `ssh -fN -L ${local}:localhost:${port} ${host.replace(/[[\]]/g, "")}` };
    });
}
