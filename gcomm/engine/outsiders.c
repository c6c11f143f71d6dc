/* See outsiders.h. */
#include "gcomm/engine/outsiders.h"

#include "gcomm/engine/internal.h"

#include <string.h>

constexpr int64_t PATIENCE_US =
    15'000'000; /* a peer that gives its data up has asked to join by then */

static bool is_outsider(const struct ls_engine *e, const struct ls_config *config,
                        const struct engine_peer *p)
{
    return p->up && !p->silent && !p->primary && !ls_uuid_is_zero(&p->group) &&
           !ls_uuid_equal(&p->group, &config->group) && ls_config_find(config, &p->id) == NULL &&
           e->now_us - p->announced_us >= PATIENCE_US;
}

void engine_outsiders_update(struct ls_engine *e)
{
    struct ls_outsiders now = {};
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    for (size_t i = 0; st.primary && st.config != NULL && i < e->peer_count; i++) {
        const struct engine_peer *p = &e->peers[i];

        if (now.count < LS_OUTSIDERS_MAX && is_outsider(e, st.config, p)) {
            struct ls_outsider *o = &now.at[now.count++];

            memcpy(o->name, p->name, sizeof(o->name));
            memcpy(o->addr, p->addr, sizeof(o->addr));
            o->group = p->group;
        }
    }
    ls_mutex_lock(&e->mutex);
    e->reports.outsiders = now;
    ls_mutex_unlock(&e->mutex);
}

void ls_engine_get_outsiders(struct ls_engine *e, struct ls_outsiders *out)
{
    ls_mutex_lock(&e->mutex);
    *out = e->reports.outsiders;
    ls_mutex_unlock(&e->mutex);
}
