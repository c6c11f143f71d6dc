/* Which tables a repair may touch: those that its command line covers, less those that are meant
 * to differ. */
#ifndef LS_CTL_CMD_REPAIR_SCOPE_H
#define LS_CTL_CMD_REPAIR_SCOPE_H

#include "plugin/ctl/compare/peers.h"
#include "plugin/ctl/compare/targets.h"

struct ls_repair_scope {
    struct ls_verify_targets targets, excluded; /* the second by the scrub */
    bool excludes_more;                         /* than the scrub could post */
    json_t *scrub;                              /* its state */
    json_t *left_out;                           /* the arguments of --exclude that have applied */
};

/* Completes a scope that has its targets. */
void ls_repair_scope_read(struct ls_repair_scope *s, struct ls_verify *v);
void ls_repair_scope_free(struct ls_repair_scope *s);

/* Objects have "kind", "db" and "name". */
bool ls_repair_scope_covers(const struct ls_repair_scope *s, const json_t *object);
/* The command line has the table itself, and not only its database. */
bool ls_repair_scope_names(const struct ls_repair_scope *s, const json_t *table);
/* Notes it in left_out if so. Only a name as exact as the scrub's overrules an exclusion. */
bool ls_repair_scope_excludes(struct ls_repair_scope *s, const json_t *object);

#endif
