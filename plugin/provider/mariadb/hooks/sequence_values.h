/* Passes NEXTVAL and SETVAL on a replicated sequence to the provider while cluster.transparent is
 * on (rule 67). */
#ifndef LS_PROVIDER_MARIADB_HOOKS_SEQUENCE_VALUES_H
#define LS_PROVIDER_MARIADB_HOOKS_SEQUENCE_VALUES_H

#include "plugin/provider/mariadb/server/sequence.h"

typedef void ls_sequence_handler(void *ctx, struct ls_sequence *s);

/* Each leaves the result in s->result, or raises an error. */
struct ls_sequence_handlers {
    ls_sequence_handler *next_value, *set_value;
    void *ctx;
};

bool ls_hook_sequence_values(void);

/* NULL: there are none any more. */
void ls_sequence_values_intercept(const struct ls_sequence_handlers *handlers);
/* For this thread's own session: a SETVAL only passes its sequence to fn. NULL ends that. */
void ls_sequence_values_visit(ls_sequence_handler *fn, void *ctx);

/* Call it when the server's step of AUTO_INCREMENT has followed the switch. */
void ls_sequence_values_follow(bool is_on);
/* Leaves a call on a permanent sequence to the server, once the switch has been on. */
void ls_sequence_values_leave(struct ls_sequence *s);
/* Whether a call that began while the switch was off is still running. */
bool ls_sequence_values_are_drawn_plainly(void);
/* Before InnoDB updates a row, which it cannot take back for a sequence. True: the statement has
 * failed, because it inserts into a sequence while the switch is on. */
bool ls_sequence_values_refuse_row(const void *handler);

#endif
