/* How a Synced member tells tools that read wsrep_* to send it no clients: it shows the state
 * Joined, and the reason after a colon, as in "Joined: drained". Lockstep's own tools have the
 * reasons from other variables, and need the member's state. */
#ifndef LS_RECORDS_ROTATION_H
#define LS_RECORDS_ROTATION_H

#include <stddef.h>
#include <string.h>

#define LS_LAG_LIMIT_S 5 /* a node whose data is that old leaves rotation */
#define LS_OUT_OF_ROTATION "Joined: "

/* Returns the value that a status variable would have without that disguise, given the node's
 * wsrep_local_state_comment, which may be NULL. Returns NULL if the variable is not disguised. */
static inline const char *ls_rotation_member_value(const char *name, const char *comment)
{
    if (comment == NULL || strncmp(comment, LS_OUT_OF_ROTATION, strlen(LS_OUT_OF_ROTATION)) != 0) {
        return NULL;
    }
    return strcmp(name, "wsrep_local_state") == 0           ? "4"
           : strcmp(name, "wsrep_local_state_comment") == 0 ? "Synced"
                                                            : NULL;
}

#endif
