/* Takes a client's statement out of the order for its long work, and orders it again when the other
 * nodes are ready, by rule 62 (long DDL is built ahead). The server calls statement.h for both,
 * from inside the statement. */
#ifndef LS_PROVIDER_DDL_ORIGIN_BUILD_H
#define LS_PROVIDER_DDL_ORIGIN_BUILD_H

#include "plugin/provider/ddl/origin/evidence.h"

#include "wsrep/base/hash.h"

/* The parts of the statement's first write-set that its second one repeats. */
struct ls_origin_build_statement {
    int64_t first;
    wsrep_key_t *keys;
    size_t key_count;
    wsrep_buf_t events, note;
    struct ls_ddl_facts facts;
    uint32_t flags;
};

/* Returns whether this thread's statement may be built ahead; it must then be held. Call it before
 * the statement is ordered, and again at its turn. */
bool ls_origin_build_consider(struct ls_provider *p, const struct ls_local_toi *t);
/* Copies the statement's events for its second write-set. Call it before the first one is sent. */
void ls_origin_build_keep_events(struct ls_piece events);
/* Copies the rest of a statement that may be built ahead, and watches for the server to begin its
 * table. For one that may not, records why commits will wait. Call it as the statement begins. */
void ls_origin_build_begin(struct ls_provider *p, const struct ls_local_toi *t,
                           const wsrep_key_t *keys, size_t count);
/* Whether the server calls to_execute_end only because the statement leaves the order to build its
 * table. */
bool ls_origin_build_is_leaving(void);
/* Whether the server calls to_execute_end because the statement abandons an attempt at its last
 * step, and will be ordered again. */
bool ls_origin_build_is_retreating(void);
/* Returns the statement if the server calls to_execute_start because it is back from its build, and
 * else NULL. */
const struct ls_origin_build_statement *ls_origin_build_returning(void);
/* Checks a returning statement before it is ordered, and again with has_turn when nothing can stop
 * it any more. Returns false, with the client's error set, if its build was dropped or its client
 * was killed. */
bool ls_origin_build_may_finish(bool has_turn);
/* Frees the copy of the statement, and cancels its build if that is still open. Call it when the
 * statement has ended in the order, or was refused. */
void ls_origin_build_end(struct ls_provider *p);

#endif
