/* The list of actions of one step. */
#include "gcomm/core/actions.h"

#include "gcomm/core/internal.h"
#include "wsrep/base/alloc.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct ls_action *core_act(struct ls_core *c, enum ls_action_type type)
{
    struct ls_action *a;

#ifdef __SANITIZE_ADDRESS__
    /* Each new action invalidates pointers to earlier ones. Moving the list every time lets the
     * sanitizer find a stale pointer. */
    if (c->action_count > 0 && c->action_count < 64) {
        struct ls_action *moved = ls_alloc_raw(c->action_cap * sizeof(*moved));
        memcpy(moved, c->actions, c->action_count * sizeof(*moved));
        free(c->actions);
        c->actions = moved;
    }
#endif
    if (c->action_count == c->action_cap) {
        size_t cap = c->action_cap == 0 ? 32 : 2 * c->action_cap;
        struct ls_action *grown = ls_resize(c->actions, cap * sizeof(*grown));
        c->actions = grown;
        c->action_cap = cap;
    }
    a = &c->actions[c->action_count++];
    a->type = (uint8_t)type; /* the caller fills what the type uses */
    return a;
}

struct ls_msg *core_send(struct ls_core *c, const struct ls_uuid *to, enum ls_msg_type type)
{
    struct ls_msg *m = &c->unsent;

    /* An isolated node sends nothing, even while its connections last. With pc.ignore_quorum it
     * starts a new epoch, and news of that would stall the nodes that it has left. */
    if (!c->params.isolated) {
        struct ls_action *a = core_act(c, LS_ACT_SEND);
        a->u.send.to = *to;
        m = &a->u.send.msg;
    }
    m->type = (uint8_t)type;
    m->flags = 0;
    m->term = c->term;
    return m;
}

void core_log(struct ls_core *c, enum ls_logger_level level, const char *fmt, ...)
{
    struct ls_action *a = core_act(c, LS_ACT_LOG);
    va_list ap;

    a->u.log.level = (uint8_t)level;
    va_start(ap, fmt);
    vsnprintf(a->u.log.text, sizeof(a->u.log.text), fmt, ap);
    va_end(ap);
}

void *core_scratch(struct ls_core *c, size_t size)
{
    void *p = ls_alloc_raw(size);

    if (c->scratch_count == c->scratch_cap) {
        size_t cap = c->scratch_cap == 0 ? 8 : 2 * c->scratch_cap;
        void **grown = ls_resize(c->scratch, cap * sizeof(*grown));
        c->scratch = grown;
        c->scratch_cap = cap;
    }
    c->scratch[c->scratch_count++] = p;
    return p;
}

void core_act_role(struct ls_core *c)
{
    struct ls_action *a = core_act(c, LS_ACT_ROLE);

    a->u.role.role = (uint8_t)c->role;
    a->u.role.term = c->term;
    a->u.role.leader = c->leader_id;
}

const struct ls_action *ls_core_actions(const struct ls_core *core, size_t *count)
{
    *count = core->action_count;
    return core->actions;
}

void ls_core_actions_done(struct ls_core *core)
{
    core->action_count = 0;
    while (core->scratch_count > 0) {
        free(core->scratch[--core->scratch_count]);
    }
}
