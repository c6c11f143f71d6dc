/* Takes a client's statement out of the order for its long work, and orders it again when the other
 * nodes are ready (rule 62). The server calls statement.h for both, from inside the statement. */
#ifndef LS_PROVIDER_DDL_ORIGIN_AHEAD_H
#define LS_PROVIDER_DDL_ORIGIN_AHEAD_H

#include "plugin/provider/ddl/origin/evidence.h"

#include "wsrep/base/hash.h"

/* What the second write-set repeats of the first. */
struct ls_ahead_statement {
    int64_t first;
    wsrep_key_t *keys;
    size_t key_count;
    wsrep_buf_t events, note;
    struct ls_ddl_facts facts;
    uint32_t flags;
};

/* Returns whether this thread's statement may be built ahead; it must then be held. Call it before
 * the statement is ordered, and again at its turn. */
bool ls_ahead_consider(struct ls_provider *p, const struct ls_local_toi *t);
/* Its write-set is about to be sent with these events. */
void ls_ahead_keep_events(struct ls_piece events);
/* The statement begins. */
void ls_ahead_begin(struct ls_provider *p, const struct ls_local_toi *t, const wsrep_key_t *keys,
                    size_t count);
/* In to_execute_end: whether the statement only leaves the order. */
bool ls_ahead_is_leaving(void);
/* Likewise, whether it gives up an attempt at its last step, and will be ordered again. */
bool ls_ahead_is_retreating(void);
/* In to_execute_start: returns the statement that comes back, or NULL for a new one. */
const struct ls_ahead_statement *ls_ahead_returning(void);
/* For that one: before it is ordered, and with has_turn when nothing can stop it any more. Returns
 * false, with the client's error set, if its build was dropped. */
bool ls_ahead_may_finish(bool has_turn);
/* The statement has ended in the order, or was refused. */
void ls_ahead_end(struct ls_provider *p);

#endif
