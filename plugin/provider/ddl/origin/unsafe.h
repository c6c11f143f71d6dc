/* Refuses a TOI statement that would leave the nodes with different data (ddl/origin/divergence.h),
 * or reports it, as the option ddl.unsafe says. For the statement of this thread's connection.
 *
 * The answer can depend on the statement's table, which can change until the statement is ordered.
 * So such a one is held. Its table is read before, however long that takes, and at its turn the log
 * shows whether that still holds. */
#ifndef LS_PROVIDER_DDL_ORIGIN_UNSAFE_H
#define LS_PROVIDER_DDL_ORIGIN_UNSAFE_H

#include "plugin/provider/ddl/rules/existing_rows.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"

#include "wsrep/api/wsrep_api.h"

#include <stddef.h>

/* Recognises TOI statements that would succeed on all nodes, and leave them with different data.
 * For the statement of this thread's connection. */

#define LS_UNSAFE_REASON_SIZE 476 /* the server cuts an error at 512 bytes */

enum ls_unsafety {
    LS_SAFE,
    LS_SAFE_NOW,        /* by its table as it is at the moment */
    LS_SAFE_IF_EQUAL,   /* if the nodes' copies of its table are */
    LS_SAFE_IF_SORTED,  /* likewise, or if the last write-set on its table has sorted that */
    LS_UNSAFE_IF_STUCK, /* its table was locked or slow to read */
    LS_UNSAFE,
};

/* The key of the table that ALTER TABLE reads. The first is its new name, in case it renames it. */
static inline const wsrep_key_t *ls_divergence_table_key(const wsrep_key_t *keys, size_t count)
{
    return &keys[count > 1 ? 1 : 0];
}

struct ls_unsafe_finding {
    /* For the last four results: what would differ, and a way that works. */
    char reason[LS_UNSAFE_REASON_SIZE];
    /* For the two that depend on the copies. The caller frees its query. */
    struct ls_copies_question question;
    bool rests_on_rows; /* the result may change with a write to the table */
};

/* keys, events: as the server has passed them. */
enum ls_unsafety ls_divergence_examine(const wsrep_key_t *keys, size_t count,
                                       const wsrep_buf_t *events, enum ls_patience patience,
                                       struct ls_unsafe_finding *out);

struct ls_provider;
struct ls_survey;

/* True: it is refused, and the client's error is set. *hold: it must be held, for the two calls
 * below. The arguments must stay valid for those. */
bool ls_unsafe_refuses(struct ls_provider *p, const wsrep_key_t *keys, size_t count,
                       const wsrep_buf_t *events, bool *hold);
/* Each time before it is ordered. */
bool ls_unsafe_refuses_now(struct ls_provider *p);
/* After that: what nodes must check before they execute it. NULL: nothing. */
const struct ls_survey *ls_unsafe_premise(void);
/* Whether a write to its table could make it unsafe. */
bool ls_unsafe_rests_on_rows(void);
/* When it has ended, or was refused. */
void ls_unsafe_end(struct ls_provider *p);

enum ls_unsafe_turn {
    LS_UNSAFE_EXECUTE,
    LS_UNSAFE_REFUSE,  /* the client's error is set */
    LS_UNSAFE_REORDER, /* its table has changed, and cannot be read while all nodes wait */
};

enum ls_unsafe_turn ls_unsafe_at_turn(struct ls_provider *p, int64_t seqno);

#endif
