/* Makes the definitions of a database fit a copy under another name, so that none of them leads to
 * the original. */
#ifndef LS_CTL_CMD_RESTORE_RENAMING_H
#define LS_CTL_CMD_RESTORE_RENAMING_H

#include "plugin/ctl/cluster/node.h"

struct ls_renaming {
    const char *from, *to;
    json_t *others; /* an object whose keys are the other databases that there were */
};

/* Sets `others` from the server that has the backup. False: see n->error. */
bool ls_renaming_begin(struct ls_renaming *r, struct ls_ctl_node *n);

/* Returns the text with the new name, for free(); or NULL with the reason in n->error. It is in the
 * character set of its context (stored_text.h), or with is_utf8 in UTF-8. The context may be NULL.
 * Each other database that it names becomes a key of the object `uses`, if that is not NULL. */
char *ls_renaming_apply(const struct ls_renaming *r, struct ls_ctl_node *n, const json_t *context,
                        bool is_utf8, const char *text, json_t *uses);

#endif
