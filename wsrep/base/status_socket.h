/* The status socket: the provider's status for programs on the same machine, also while the server
 * takes no SQL. Its path is that of the server's socket plus the suffix.
 *
 * A client sends nothing. It gets the first line, a line "name<TAB>value" for each variable, and an
 * empty line. Names are those of SHOW STATUS in lower case; control characters in values are
 * blanks. */
#ifndef LS_BASE_STATUS_SOCKET_H
#define LS_BASE_STATUS_SOCKET_H

#define LS_STATUS_SOCKET_SUFFIX ".lockstep"
#define LS_STATUS_SOCKET_FIRST_LINE "lockstep-status 1\n"

/* A variable of the socket alone. ON: the server has not begun to accept connections. */
#define LS_STATUS_STARTING "server_starting"

/* In an arbitrator's directory. Its answer is one JSON object, with "cluster", "seen_from",
 * "quorum", "waiting_for", "size", "nodes" and "missing" as in `lockstepctl status --json`. */
#define LS_ARBITRATOR_SOCKET "status.sock"

#endif
