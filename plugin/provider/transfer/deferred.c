/* Keeps DONATE items out of the apply queue until a build has ended; see deferred.h. */
#include "plugin/provider/transfer/deferred.h"

#include "plugin/provider/ddl/build/builds.h"
#include "plugin/provider/node/gate.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/transfer/donation.h"

#include "wsrep/base/logger.h"

#include <stdlib.h>
#include <string.h>

static void queue(struct ls_provider *p, const struct ls_item *item)
{
    if (item->donation->dumps) {
        ls_gate_for_dump(p, true);
    }
    ls_queue_put(&p->queue, item);
}

/* Any other method than mariabackup takes a global read lock. That would wait for a build, and all
 * writers of this node behind it. */
static bool must_wait(struct ls_provider *p, const struct ls_donation *d)
{
    static const char online[] = "mariabackup";

    return (d->size < sizeof(online) || memcmp(d->request, online, sizeof(online)) != 0) &&
           ls_builds_outlast_delivery(p);
}

void ls_deferred_donate(struct ls_provider *p, const struct ls_item *item)
{
    struct ls_deferred *c = &p->deferred;

    if (!must_wait(p, item->donation) || item->donation->bypass_at != LS_SEQNO_UNDEFINED) {
        queue(p, item);
    } else if (c->donation_count < LS_MAX_MEMBERS) {
        ls_info("The SST waits for the end of the schema change in lockstep_ddl_builds");
        c->donations[c->donation_count++] = *item;
    } else { /* a donor is not chosen again, so no cluster comes here */
        free(item->donation);
    }
}

void ls_deferred_check_joiners(struct ls_provider *p)
{
    struct ls_deferred *c = &p->deferred;

    for (size_t i = c->donation_count; i-- > 0;) {
        struct ls_donation *d = c->donations[i].donation;
        const struct ls_member *m = ls_config_find(&p->cluster.config, &d->joiner);
        if (m == NULL || m->incarnation != d->joiner_incarnation) {
            free(d);
            c->donations[i] = c->donations[--c->donation_count];
            ls_donation_cancel(p);
        }
    }
}

void ls_deferred_release(struct ls_provider *p, int64_t seqno)
{
    struct ls_deferred *c = &p->deferred;

    while (c->donation_count > 0 && !must_wait(p, c->donations[c->donation_count - 1].donation)) {
        struct ls_item *item = &c->donations[--c->donation_count];
        item->seqno = seqno;
        queue(p, item);
    }
}
