/* What the logs of all nodes hold, for a cluster whose manager bootstraps the node with the highest
 * position (rule 59). A node that is away or joining can come to have that position with a part of
 * an IST, so the logs count only while there is none. */
#include "gcomm/core/internal.h"

#include "gcomm/core/peers.h"
#include "gcomm/core/store.h"

static bool may_miss_database(const struct ls_config *config)
{
    for (uint32_t i = 0; i < config->missing_count; i++) {
        if (!config->missing[i].no_data && !config->missing[i].replica) {
            return true;
        }
    }
    return false;
}

static uint64_t held_by(const struct ls_core *c, const struct ls_member *m)
{
    const struct peer *p = core_peers_find(c, &m->id);

    if (m->role != LS_MEMBER_VOTER || !ls_node_is_full(m->state)) {
        return 0;
    }
    if (ls_uuid_equal(&m->id, &c->me.id)) {
        return core_store_self_held(c);
    }
    return p != NULL && p->incarnation == m->incarnation ? p->acked : 0;
}

uint64_t ls_core_held_everywhere(const struct ls_core *core)
{
    const struct ls_config *config = &core->latest;
    uint64_t index = core->commit;

    if (!core->params.sync_majority || !core_is_primary(core) || may_miss_database(config)) {
        return 0;
    }
    for (uint32_t i = 0; i < config->count; i++) {
        const struct ls_member *m = &config->members[i];
        uint64_t held = m->no_data || m->replica ? index : held_by(core, m);

        index = held < index ? held : index;
    }
    return index;
}
