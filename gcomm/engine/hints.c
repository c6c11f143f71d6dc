/* See hints.h. */
#include "gcomm/engine/hints.h"

#include "gcomm/engine/internal.h"

void ls_engine_send_hint(struct ls_engine *e, uint64_t value)
{
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    if (st.config == NULL) {
        return;
    }
    for (size_t i = 0; i < e->peer_count; i++) {
        const struct ls_member *m = ls_config_find(st.config, &e->peers[i].id);

        if (m != NULL && !m->no_data) {
            (void)ls_net_send_signal(e->net, &m->id, LS_SIGNAL_HINT, value);
        }
    }
}
