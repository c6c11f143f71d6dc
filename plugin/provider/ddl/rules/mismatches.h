/* The TOI statements that failed on some nodes only and are not dismissed, and whether this node's
 * database is in doubt for that (rule 33). No clock, lock or file. */
#ifndef LS_PROVIDER_DDL_RULES_MISMATCHES_H
#define LS_PROVIDER_DDL_RULES_MISMATCHES_H

#include "gcomm/core/config.h"

#define LS_MISMATCHES_SHOWN 8 /* the first ones; a status variable holds no more */
/* Behind those, each node's latest. */
#define LS_MISMATCHES_KEPT (LS_MISMATCHES_SHOWN + LS_MAX_MEMBERS)

struct ls_mismatch {
    int64_t seqno;
    uint32_t error;
    char node[LS_NAME_SIZE]; /* where it failed, or a copy of that node */
};

/* All zero: empty. It outlasts a restart and an SST. */
struct ls_mismatches {
    struct ls_mismatch at[LS_MISMATCHES_KEPT];
    size_t count;
    int64_t dismissed_upto;
    int64_t doubt_upto; /* this node is in doubt until this seqno is dismissed; 0: it is not */
};

/* Listed, dismissed, or outdated by a later one of its node that took its place. */
bool ls_mismatches_is_known(const struct ls_mismatches *all, const struct ls_mismatch *m);
/* False: it is known. */
bool ls_mismatches_add(struct ls_mismatches *all, const struct ls_mismatch *m);
void ls_mismatches_dismiss(struct ls_mismatches *all, int64_t upto);
/* The cluster's history ends at this seqno, as after a bootstrap from an older database. */
void ls_mismatches_truncate(struct ls_mismatches *all, int64_t seqno);
bool ls_mismatches_lists(const struct ls_mismatches *all, const char *node);

/* Puts the node `self` in doubt if the mismatch names it. So it does if the statement failed on
 * most nodes, because this one may then be the odd one, unless it has acknowledged the statement.
 */
void ls_mismatches_assess(struct ls_mismatches *all, const struct ls_mismatch *m, const char *self,
                          const struct ls_config *config, bool acknowledged);

#endif
