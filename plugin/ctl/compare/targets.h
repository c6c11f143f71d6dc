/* The databases and tables that a command line names. */
#ifndef LS_CTL_COMPARE_TARGETS_H
#define LS_CTL_COMPARE_TARGETS_H

#include "plugin/ctl/cli/command.h"

#include <jansson.h>

/* A database, or one table of it. */
struct ls_verify_target {
    const char *argument;
    char *db, *table; /* table may be NULL */
    bool found;       /* on some node */
};

struct ls_verify_targets {
    struct ls_verify_target *at;
    size_t count;
};

/* Prints what is invalid. Free them in either case. */
enum ls_ctl_exit ls_verify_targets_parse(const struct ls_ctl_list *arguments,
                                         struct ls_verify_targets *out);
void ls_verify_targets_free(struct ls_verify_targets *all);
/* A target names this object, with its "kind", "db" and "name", or its database. */
bool ls_verify_targets_have(const struct ls_verify_targets *all, const json_t *object);

/* A target is this table itself; with NULL, any target is in that database. */
bool ls_verify_targets_name(const struct ls_verify_targets *all, const char *db, const char *table);

/* The scrub posts what it leaves out with its state, for `repair`: its --exclude arguments as
 * "excluded", and "excluded_more" if not all of them fit. */
void ls_verify_excluded_put(json_t *state, const struct ls_verify_targets *excluded);
/* *out is valid as long as the state, and must be freed. False: there are more. */
bool ls_verify_excluded_get(const json_t *state, struct ls_verify_targets *out);

#endif
