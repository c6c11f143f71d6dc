/* Finds what speaks against the TOI statement of this thread's connection. */
#ifndef LS_PROVIDER_DDL_ORIGIN_EXAMINE_H
#define LS_PROVIDER_DDL_ORIGIN_EXAMINE_H

#include "wsrep/api/wsrep_api.h"
#include "wsrep/base/hash.h"

#include <stddef.h>

/* Makes the other nodes read a prepared TOI statement as its origin has, which may have been under
 * other settings than the server sends with it. */

struct ls_parse_mode {
    void *events;           /* for free(); NULL: the server's have the right sql_mode */
    uint64_t mode_in_force; /* the sql_mode that the server's have */
};

/* For the statement of this thread's connection. Points *events to those with the sql_mode in which
 * it was parsed. False: it is refused, and the client's error is set. */
bool ls_parse_mode_restore(wsrep_buf_t *events, struct ls_parse_mode *out);

/* Refuses the TOI statements whose result depends on something that a node without patches cannot
 * read of their session (mariadb/server/session/public_session.h). */

/* For the statement of this thread's connection. True: the client's error is set. */
bool ls_unknown_session_refuses(const wsrep_key_t *keys, size_t count, wsrep_buf_t events);

/* Whether the server may still end that statement late, for a reason that appliers do not have: a
 * privilege or a time limit. The other nodes must then wait for its end. */
bool ls_unknown_session_may_fail_late(void);

/* Makes sure that the other nodes learn the path which MariaDB 12 stores with a view, routine or
 * trigger. Both functions are about the statement of this thread's connection. */

/* Returns true, with the client's error set, if no path would give them the same object. */
bool ls_stored_path_refuses(void);

/* Returns the path that a node without patches must add to its record, for free(); or NULL. */
char *ls_stored_path_to_send(void);

/* Refuses a TOI statement for which a member's server lacks an ability; see rule 70 (members whose
 * servers differ). */

struct ls_provider;

/* Checks that all other members can apply these events, which are as they would be sent, and that
 * this server can do what cluster.transparent promises for them. Returns true, with the client's
 * error set, if the statement must not be ordered. */
bool ls_unable_refuses(struct ls_provider *p, const wsrep_key_t *keys, size_t count,
                       struct ls_piece events);

/* Checks at a held statement's turn what the server checks too early, or not at all. The origin
 * would otherwise get another result than the appliers, which parse the statement only then. */

/* Returns true, with the client's error set, if this thread's statement must not run. All earlier
 * seqnos must be applied. */
bool ls_premises_refuse(const wsrep_key_t *keys, size_t count, wsrep_buf_t events);

#endif
