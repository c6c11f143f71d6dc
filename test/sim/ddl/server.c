/* What a server does with a statement. It knows nothing of the provider. */
#include "test/sim/ddl/model.h"

/* A second execution of anything but an idempotent statement shows. */
static void change(struct node *n, const struct entry *e, int64_t seqno, enum effect to)
{
    uint8_t *effect = &n->disk.effect[seqno];

    if (*effect != ABSENT && e->repeat != LS_REPEAT_ALWAYS) {
        *effect = TWICE;
    } else if (*effect < to) {
        *effect = (uint8_t)to;
    }
}

/* A crash leaves this of a statement that is not atomic. */
void server_half_way(struct node *n, const struct entry *e, int64_t seqno)
{
    if (e->repeat != LS_REPEAT_IF_UNCHANGED && !(n->p.own && server_has_changed_nothing(e))) {
        change(n, e, seqno, HALF);
    }
}

bool server_has_changed_nothing(const struct entry *e)
{
    return e->behaviour == REFUSES || e->behaviour == REFUSES_AFTER_LOCK;
}

/* Returns the statement's error. */
unsigned server_finish(struct node *n, const struct entry *e, int64_t seqno, bool own)
{
    enum behaviour b = e->behaviour >= REFUSES && !own ? SUCCEEDS : e->behaviour;

    if ((e->short_nodes >> n->index & 1) != 0 && n->p.attempts[seqno]++ < SHORT_ATTEMPTS) {
        n->disk.stream_gone[seqno] = true;
        return ERROR_SHORT;
    }
    if (b == FAILS_IF_BUILT || (b == FAILS_ON_ONE && n->index == e->victim)) {
        return ERROR_LOCAL;
    }
    n->disk.stream_gone[seqno] |= b != REFUSES;
    switch (b) {
    case REFUSES:
    case REFUSES_AFTER_LOCK:
        return ERROR_REFUSED;
    case REFUSES_AFTER_DROP:
        change(n, e, seqno, DROPPED);
        return ERROR_REFUSED;
    case REFUSES_HALF_WAY:
    case FAILS_HALF_WAY:
        change(n, e, seqno, HALF);
        return b == FAILS_HALF_WAY ? ERROR_LOCAL : ERROR_REFUSED;
    default:
        change(n, e, seqno, WHOLE);
        return 0;
    }
}
