/* Makes APPLY items from entries of the write-set log. */
#include "plugin/provider/order/item.h"

struct ls_item ls_item_of_entry(const struct ls_entry *e, struct ls_log_pin *pin, bool pass,
                                int64_t depends_on)
{
    return (struct ls_item){
        .type = LS_ITEM_APPLY,
        .pass = pass,
        .size = e->size,
        .seqno = e->seqno,
        .depends_on = depends_on,
        .index = e->index,
        .payload = e->payload,
        .origin = e->sub.origin,
        .incarnation = e->sub.incarnation,
        .pin = pin,
    };
}

bool ls_item_load(struct ls_item *item, struct ls_log *log)
{
    struct ls_log_held held = item->place;
    struct ls_entry e;

    item->pin = NULL; /* a load that fails releases it */
    if (!ls_log_load(log, &held, &e)) {
        return false;
    }
    item->pin = held.pin;
    if (!ls_log_secure(log, &item->pin, &e)) {
        return false;
    }
    item->size = e.size;
    item->payload = e.payload;
    item->origin = e.sub.origin;
    item->incarnation = e.sub.incarnation;
    return true;
}

bool ls_item_is_barrier(const struct ls_item *item)
{
    return item->type != LS_ITEM_APPLY;
}
