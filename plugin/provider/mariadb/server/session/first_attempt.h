/* Remembers the state in which this thread's autocommit statement has found its connection, for a
 * repetition after a conflict. Such a statement stays on its thread. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_FIRST_ATTEMPT_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_FIRST_ATTEMPT_H

#include <stdint.h>

struct ls_first_attempt {
    uint64_t last_insert_id;
    /* It is an autocommit, and uses up neither a SET insert_id nor a SET TRANSACTION. */
    bool is_self_contained;
};

/* Records that state, once for each transaction. The hooks call it before InnoDB inserts a row or
 * rolls back, since the statement has changed none of it until then. */
void ls_first_attempt_note(void);

/* Returns the record of this thread's present transaction, or NULL if there is none. */
const struct ls_first_attempt *ls_first_attempt(void);

#endif
