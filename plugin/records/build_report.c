/* See build_report.h. */
#include "plugin/records/build_report.h"

#include "gcomm/core/entry.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/cursor.h"

#include <stdlib.h>

void *ls_build_report_encode(const struct ls_build_report *r, size_t *size)
{
    const size_t capacity = sizeof(*r) + r->note_size;
    uint8_t *bytes = ls_alloc_raw(capacity);

    struct ls_writer w = ls_writer_init(bytes, capacity);
    ls_put_u8(&w, LS_RECORD_KIND_BUILD);
    ls_put_u8(&w, (uint8_t)r->progress.part);
    ls_put_i64(&w, r->seqno);
    ls_put_u8(&w, r->locks);
    ls_put_u8(&w, r->progress.percent);
    ls_put_u64(&w, r->progress.rows);
    ls_put_u32(&w, r->progress.error);
    ls_put_u32(&w, r->seconds);
    ls_put_str(&w, r->text);
    if (r->note_size > 0) {
        ls_put_bytes(&w, r->note, r->note_size);
    }
    LS_ASSERT(!w.failed);
    *size = (size_t)(w.pos - bytes);
    return bytes;
}

bool ls_build_report_decode(const void *data, size_t size, struct ls_build_report *out)
{
    struct ls_reader r = ls_reader_init(data, size);
    const uint8_t record_kind = ls_get_u8(&r);
    const uint8_t part = ls_get_u8(&r);

    out->progress.part = part < LS_PARTS ? (enum ls_build_part)part : LS_PARTS;
    out->seqno = ls_get_i64(&r);
    out->locks = ls_get_u8(&r);
    out->progress.percent = ls_get_u8(&r);
    out->progress.rows = ls_get_u64(&r);
    out->progress.error = ls_get_u32(&r);
    out->seconds = ls_get_u32(&r);
    ls_get_str(&r, out->text, sizeof(out->text));
    out->note_size = ls_reader_left(&r);
    out->note = ls_get_view(&r, out->note_size);
    return !r.failed && record_kind == LS_RECORD_KIND_BUILD && part < LS_PARTS && out->seqno > 0;
}
