/* Records the findings of `verify` for --json, and prints each as it is made. */
#ifndef LS_CTL_COMPARE_REPORT_H
#define LS_CTL_COMPARE_REPORT_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/compare/peers.h"

/* What a finding is about. kind is "database", "table", "view", "trigger", "routine" or "event";
 * name is "" for a database. */
struct ls_verify_object {
    const char *kind, *db, *name;
};

/* definitions has a string for each peer, or null where the object is missing. */
void ls_verify_report_definition(struct ls_verify *v, const struct ls_verify_object *o,
                                 const json_t *definitions);

struct ls_verify_range {
    const struct ls_ctl_layout *layout;
    const struct ls_ctl_bound *after, *through;
    /* If it is known to have only one row; each may be NULL: */
    const struct ls_ctl_bound *key;
    json_t *columns; /* names of those that differ */
};
/* The rows differ at one seqno. sums has one for each peer. silent: it is not printed. */
void ls_verify_report_rows(struct ls_verify *v, const struct ls_verify_range *r,
                           const struct ls_ctl_sum *sums, bool silent);

void ls_verify_report_not_compared(struct ls_verify *v, const struct ls_verify_object *o,
                                   const char *reason, ...) LS_CTL_PRINTF(3, 4);

/* "keys after 7 through 12", "the whole table"; for free(). */
char *ls_verify_range_text(const struct ls_ctl_bound *after, const struct ls_ctl_bound *through);

/* Prints the summary or the JSON, and returns the exit code. */
enum ls_ctl_exit ls_verify_report_end(struct ls_verify *v);

#endif
