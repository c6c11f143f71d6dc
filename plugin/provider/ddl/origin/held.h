/* The origin's side of a TOI statement that the other nodes hold back (rule 29), and what the
 * origin knows of any TOI statement before it is ordered. */
#ifndef LS_PROVIDER_DDL_ORIGIN_HELD_H
#define LS_PROVIDER_DDL_ORIGIN_HELD_H

#include "plugin/provider/ddl/rules/clearances.h"
#include "plugin/provider/ddl/rules/decisions.h"
#include "plugin/provider/mariadb/definitions.h"
#include "plugin/provider/mariadb/session.h"

struct ls_provider;

struct ls_local_toi {
    enum ls_command command;
    const void *statement; /* only to be compared */
    enum ls_ddl_repeat repeat;
    uint32_t flags;         /* LS_WS_HELD and LS_WS_CLAIMS */
    bool may_become_unsafe; /* it is examined again at its turn (unsafe.h) */
    void *note;             /* for free(); NULL: the server does not expose its command */
    size_t note_size;
    char *shared_text; /* what the other nodes execute, for free(); NULL: the same statement */
    struct ls_definitions before; /* when its turn came */
};

/* For the statement of this thread's connection. */
void ls_held_examine(struct ls_provider *p, const wsrep_key_t *keys, size_t count,
                     struct ls_local_toi *t);

/* Before a held statement is ordered: waits until this node has applied what it has received, so
 * that the other nodes do not wait for that. False: the connection was killed or closed meanwhile,
 * and its error is set. */
bool ls_held_catch_up(struct ls_provider *p);

/* Its turn has come. Returns whether this node may begin; if not, *state says why. */
bool ls_held_begin(struct ls_provider *p, const struct ls_local_toi *t, int64_t seqno,
                   enum ls_clearance_state *state);

/* It has ended with this error, or 0. Returns whether that is still to be compared with the other
 * nodes' outcome. */
bool ls_held_end(struct ls_provider *p, const struct ls_local_toi *t, int64_t seqno,
                 unsigned error);

/* It has succeeded. Whether an applier may take the same for a failure (mariadb/hidden_error.h). */
bool ls_held_may_have_cleared_error(const struct ls_provider *p, const struct ls_local_toi *t);

#endif
