/* Builds the list of actions of one step. */
#ifndef LS_CORE_ACTIONS_H
#define LS_CORE_ACTIONS_H

#include "gcomm/core/internal.h"

/* Appends an action. The pointer is valid until the next one is appended; so is core_send()'s. */
struct ls_action *core_act(struct ls_core *c, enum ls_action_type type);
struct ls_msg *core_send(struct ls_core *c, const struct ls_uuid *to, enum ls_msg_type type);
void core_log(struct ls_core *c, enum ls_logger_level level, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));
/* Memory for actions to point to, which ls_core_actions_done() frees. */
void *core_scratch(struct ls_core *c, size_t size);
void core_act_role(struct ls_core *c);

#endif
