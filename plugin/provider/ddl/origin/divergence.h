/* Recognises TOI statements that would succeed on all nodes, and leave them with different data.
 * For the statement of this thread's connection. */
#ifndef LS_PROVIDER_DDL_ORIGIN_DIVERGENCE_H
#define LS_PROVIDER_DDL_ORIGIN_DIVERGENCE_H

#include "plugin/provider/ddl/rules/existing_rows.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "wsrep/api/wsrep_api.h"

#include <stddef.h>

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

#endif
