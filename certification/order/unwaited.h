/* Lists what an autocommit write may do without its causal wait (rule 25).
 *
 * The wait would give it the commits that were acknowledged before it began. If one of those has
 * changed a row that the write changes too, the write fails certification. So it needs no wait if
 * it has read no other row, and has found nothing to be absent except the unique keys that it
 * inserts:
 *
 *     UNTOUCHED -- finds a row by a whole unique key --> FOUND -- updates or deletes it --> CHANGED
 *     UNTOUCHED, INSERTED -- inserts a row --> INSERTED
 *
 * A call that fails leads to DOUBTFUL. Only CHANGED and INSERTED are proved by certification. */
#ifndef LS_CERT_ORDER_UNWAITED_H
#define LS_CERT_ORDER_UNWAITED_H

#include "certification/traits/traits.h"

enum ls_unwaited_phase {
    LS_UNWAITED_NONE, /* the statement has waited, or needs no wait */
    LS_UNWAITED_UNTOUCHED,
    LS_UNWAITED_FOUND,
    LS_UNWAITED_CHANGED,
    LS_UNWAITED_INSERTED,
    LS_UNWAITED_DOUBTFUL,
};

/* What the server asks of the storage engine. */
enum ls_unwaited_call {
    LS_UNWAITED_OTHER,
    LS_UNWAITED_FIND,   /* by all columns of a unique index */
    LS_UNWAITED_CHANGE, /* an update or a deletion */
    /* Without a generated id, which depends on all rows that the table has ever had. */
    LS_UNWAITED_INSERT,
};

/* Whether certification sees every write that can meet a row of this table. */
bool ls_unwaited_fits(const struct ls_table_traits *table);
/* Returns the phase after the call has succeeded, or LS_UNWAITED_NONE if it needs the wait first.
 */
enum ls_unwaited_phase ls_unwaited_step(enum ls_unwaited_phase phase, enum ls_unwaited_call call);
/* Whether a write-set that passes certification proves the statement's result. */
bool ls_unwaited_is_provable(enum ls_unwaited_phase phase);

#endif
