/* Passes NEXTVAL and SETVAL on a replicated sequence to the provider while cluster.transparent is
 * on; see rule 67 (sequences). */
#ifndef LS_PROVIDER_MARIADB_HOOKS_SEQUENCE_VALUES_H
#define LS_PROVIDER_MARIADB_HOOKS_SEQUENCE_VALUES_H

#include "plugin/provider/mariadb/server/transparent/sequence.h"

typedef void ls_sequence_handler(void *ctx, struct ls_sequence *s);

/* The provider's NEXTVAL and SETVAL. Each leaves its result in s->result, or raises an error. */
struct ls_sequence_handlers {
    ls_sequence_handler *next_value, *set_value;
    void *ctx;
};

/* Installs the hook, for hooks.c. Returns false if this server lacks something. */
bool ls_hook_sequence_values(void);

/* Has the hook call these handlers from now on. NULL ends that. */
void ls_sequence_values_intercept(const struct ls_sequence_handlers *handlers);
/* Makes each SETVAL on this thread only pass its sequence to fn, and set nothing. NULL ends that.
 * It is meant for a session of the provider's own. */
void ls_sequence_values_visit(ls_sequence_handler *fn, void *ctx);

/* Notes whether all nodes now have the same step of AUTO_INCREMENT. Call it when the server's step
 * has followed the switch. */
void ls_sequence_values_follow(bool is_on);
/* Has the server itself evaluate a call on a permanent sequence, after the switch has been on. If
 * the switch is off, it first waits until this node has its own offset again. */
void ls_sequence_values_leave(struct ls_sequence *s);
/* Whether a call that began while the switch was off is still running. */
bool ls_sequence_values_are_drawn_locally(void);
/* Fails the statement and returns true, if a replicated session writes a row into a sequence other
 * than by NEXTVAL, SETVAL or a binary log. Call it before InnoDB updates a row, which it cannot
 * take back for a sequence. */
bool ls_sequence_values_refuse_row(const void *handler);

#endif
