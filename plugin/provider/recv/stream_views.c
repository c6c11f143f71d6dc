/* Builds the extra views that stream_views.h describes. */
#include "plugin/provider/recv/stream_views.h"

#include "plugin/provider/node/node.h"
#include "plugin/provider/recv/context.h"

#include "wsrep/base/alloc.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>
#include <string.h>

static void add_id(struct ls_id_set *set, const struct ls_uuid *id)
{
    for (uint32_t i = 0; i < set->count; i++) {
        if (ls_uuid_equal(&set->ids[i], id)) {
            return;
        }
    }
    if (set->count < sizeof(set->ids) / sizeof(set->ids[0])) {
        set->ids[set->count++] = *id;
    }
}

static void add_members(struct ls_id_set *set, const struct ls_config *c)
{
    for (uint32_t i = 0; i < c->count; i++) {
        add_id(set, &c->members[i].id);
    }
}

void ls_stream_views_note_fragment(struct ls_provider *p, const struct ls_entry *e)
{
    struct ls_origins *o = &p->recv->origins;

    if (!o->complete && e->seqno > o->above) {
        add_id(&o->set, &e->sub.origin);
    }
}

void ls_stream_views_note_view(struct ls_provider *p, const struct ls_entry *e,
                               const struct ls_config *c)
{
    struct ls_origins *o = &p->recv->origins;

    if (!o->complete && e->seqno > o->above) {
        add_members(&o->set, c);
        ls_mutex_lock(&p->lock);
        o->complete = true;
        ls_cond_broadcast(&p->changed);
        ls_mutex_unlock(&p->lock);
    }
}

bool ls_stream_views_await_origins(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    while (!p->recv->origins.complete && !ls_link_is_closing(p->link.state)) {
        ls_cond_wait(&p->changed, &p->lock);
    }
    bool complete = p->recv->origins.complete;
    ls_mutex_unlock(&p->lock);
    return complete;
}

static wsrep_uuid_t unused_id(void)
{
    const uint64_t bits[2] = {ls_os_random(), ls_os_random()};
    wsrep_uuid_t id;

    memcpy(&id, bits, sizeof(id));
    return id;
}

static wsrep_view_info_t *with_member(wsrep_view_info_t *v, wsrep_uuid_t id)
{
    for (int i = 0; i < v->memb_num; i++) {
        if (memcmp(v->members[i].id.data, id.data, sizeof(id.data)) == 0) {
            return v;
        }
    }
    v = ls_resize(v, WSREP_VIEW_INFO_SIZE((size_t)v->memb_num + 1));
    v->members[v->memb_num++] = (wsrep_member_info_t){.id = id, .name = "placeholder"};
    return v;
}

wsrep_view_info_t *ls_stream_views_pad(wsrep_view_info_t *v, const struct ls_id_set *origins)
{
    for (uint32_t i = 0; origins != NULL && i < origins->count; i++) {
        v = with_member(v, ls_uuid_to_wsrep(&origins->ids[i]));
    }
    return with_member(v, unused_id());
}

bool ls_stream_views_hide_readmitted(wsrep_view_info_t *v, const struct ls_config *c,
                                     uint64_t index, const struct ls_config *before)
{
    bool any = false;

    for (uint32_t i = 0; i < c->count; i++) {
        const struct ls_member *m = &c->members[i];
        if (m->joined_index == index &&
            (before != NULL ? ls_config_find(before, &m->id) != NULL : c->view > 1)) {
            v->members[i].id = unused_id();
            any = true;
        }
    }
    return any;
}
