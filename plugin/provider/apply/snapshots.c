/* Every consistent copy is made under a lock that blocks commits, so no write-set of this node is
 * on its way then. */
#include "plugin/provider/apply/snapshots.h"

#include "plugin/provider/mariadb/hooks/read_lock.h"
#include "plugin/provider/mariadb/server/locks/victim.h"
#include "plugin/provider/order/monitor.h"

#include "wsrep/base/uuid.h"

#include <string.h>

/* Merges the two oldest snapshots. The result keeps the lower seqno, and so stands for both. */
static void make_room(struct ls_snapshots *s)
{
    s->kept[1].seqno = s->kept[0].seqno;
    memmove(s->kept, s->kept + 1, --s->count * sizeof(*s->kept));
}

static void note(void *ctx)
{
    struct ls_snapshots *s = ctx;
    const struct ls_snapshot now = {ls_monitor_position(s->apply_order),
                                    ls_victim_next_transaction_id()};

    if (now.next_trx_id == UINT64_MAX) {
        return;
    }
    ls_mutex_lock(&s->lock);
    if (s->count > 0 && s->kept[s->count - 1].seqno == now.seqno) {
        s->count--;
    } else if (s->count == LS_SNAPSHOTS_KEPT) {
        make_room(s);
    }
    s->kept[s->count++] = now;
    ls_mutex_unlock(&s->lock);
}

void ls_snapshots_watch(struct ls_snapshots *s, struct ls_monitor *apply_order)
{
    s->apply_order = apply_order;
    ls_read_lock_watch(note, s);
}

int64_t ls_snapshots_first_during(struct ls_snapshots *s, uint64_t trx_id)
{
    int64_t seqno = LS_SEQNO_UNDEFINED;

    ls_mutex_lock(&s->lock);
    for (size_t i = s->count; i > 0 && trx_id < s->kept[i - 1].next_trx_id; i--) {
        seqno = s->kept[i - 1].seqno;
    }
    ls_mutex_unlock(&s->lock);
    return seqno;
}
