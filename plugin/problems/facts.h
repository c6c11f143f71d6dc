/* What the rules know of one node: its status and system variables. */
#ifndef LS_PROBLEMS_FACTS_H
#define LS_PROBLEMS_FACTS_H

#include "plugin/records/rotation.h"
#include "sst/state/fence.h"

#include <jansson.h>
#include <stdint.h>

/* Galera stores no fence, so `migrate fence` leaves this text and its account in a variable that no
 * provider uses. Like wsrep_reject_queries, it lasts until the server restarts. */
#define LS_FENCE_VARIABLE "wsrep_dbug_option"
#define LS_FENCE_PREFIX "fenced by "

struct ls_facts {
    /* The variable with this name in lower case; NULL or "" if there is none. */
    const char *(*get)(const void *ctx, const char *name);
    const void *ctx;
    const char *node;                    /* its name */
    char fenced_by[LS_FENCE_OWNER_SIZE]; /* of a stored fence, if no variable names it */
};

const char *ls_facts_text(const struct ls_facts *f, const char *name); /* never NULL */
bool ls_facts_has(const struct ls_facts *f, const char *name);
bool ls_facts_is(const struct ls_facts *f, const char *name, const char *value); /* without case */
/* It is there, and says neither OFF nor NONE. */
bool ls_facts_is_on(const struct ls_facts *f, const char *name);
int64_t ls_facts_number(const struct ls_facts *f, const char *name, int64_t fallback);
/* For json_decref(); NULL if it is absent or invalid. */
json_t *ls_facts_json(const struct ls_facts *f, const char *name);

bool ls_facts_is_replica(const struct ls_facts *f);
/* How old its data may be, in seconds; -1: a replica does not know. A voter counts only the time by
 * which commits arrive late, since flow control bounds the rest. */
double ls_facts_lag_s(const struct ls_facts *f);

/* In a primary component, and a quorum answers it. */
bool ls_facts_has_quorum(const struct ls_facts *f);
/* It has left at its server's request. It then shows non-Primary, but knows of no outage. */
bool ls_facts_is_stopping(const struct ls_facts *f);
/* It stores a fence, or shows the effects of one: Galera stores none. */
bool ls_facts_is_fenced(const struct ls_facts *f);
/* The account that has fenced it; "" if that is not known. */
const char *ls_facts_fenced_by(const struct ls_facts *f);

#endif
