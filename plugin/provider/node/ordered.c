/* Finds a seqno in the write-set log, and keeps the log open while its entry is read. */
#include "plugin/provider/node/ordered.h"

#include "plugin/provider/node/node.h"

#include "wsrep/base/text.h"

bool ls_ordered_open(struct ls_provider *p, int64_t seqno, struct ls_ordered *out)
{
    struct ls_engine *e = ls_node_use_engine(p);
    struct ls_log_pos before;

    if (e == NULL) {
        return false;
    }
    if (!ls_log_find_seqno(ls_engine_log(e), seqno - 1, &before) ||
        !ls_log_get(ls_engine_log(e), before.index + 1, &out->entry, &out->pin)) {
        ls_node_drop_engine(p);
        return false;
    }
    out->is_writeset =
        out->entry.type == LS_ENTRY_WRITESET &&
        ls_ws_view_init(&out->view, out->entry.payload, out->entry.size, NULL) == LS_OK;
    return true;
}

void ls_ordered_close(struct ls_provider *p, struct ls_ordered *o)
{
    ls_log_unpin(o->pin);
    ls_node_drop_engine(p);
}

void ls_ordered_origin(struct ls_provider *p, const struct ls_ordered *o, char out[LS_NAME_SIZE])
{
    const struct ls_uuid *id = &o->entry.sub.origin;

    ls_mutex_lock(&p->lock);
    const struct ls_member *m = ls_config_find(&p->cluster.config, id);
    ls_text_copy(out, LS_NAME_SIZE, m != NULL ? m->name : LS_UUID_STR(id));
    ls_mutex_unlock(&p->lock);
}
