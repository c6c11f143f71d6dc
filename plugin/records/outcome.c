/* See outcome.h. */
#include "plugin/records/outcome.h"

#include "gcomm/core/entry.h"
#include "wsrep/base/assert.h"

#include <string.h>

size_t ls_outcome_encode(const struct ls_outcome *o, uint8_t out[LS_OUTCOME_SIZE_MAX])
{
    struct ls_writer w = ls_writer_init(out, LS_OUTCOME_SIZE_MAX);
    size_t len = strnlen(o->node, sizeof(o->node) - 1);

    ls_put_u8(&w, LS_RECORD_KIND_OUTCOME);
    ls_put_u8(&w, (uint8_t)o->kind);
    ls_put_i64(&w, o->seqno);
    ls_put_u32(&w, o->error);
    ls_put_u16(&w, (uint16_t)len);
    ls_put_bytes(&w, o->node, len);
    LS_ASSERT(!w.failed);
    return (size_t)(w.pos - out);
}

bool ls_outcome_decode(const void *data, size_t size, struct ls_outcome *out)
{
    struct ls_reader r = ls_reader_init(data, size);
    uint8_t record_kind = ls_get_u8(&r);
    uint8_t kind = ls_get_u8(&r);

    *out = (struct ls_outcome){.seqno = ls_get_i64(&r)};
    out->error = ls_get_u32(&r);
    size_t len = ls_get_u16(&r);
    if (r.failed || record_kind != LS_RECORD_KIND_OUTCOME || kind >= LS_OUTCOME_KINDS ||
        out->seqno <= 0 || len >= sizeof(out->node) || len != ls_reader_left(&r)) {
        return false;
    }
    out->kind = (enum ls_outcome_kind)kind;
    ls_get_bytes(&r, out->node, len);
    return true;
}
