/* See survey.h. */
#include "plugin/records/survey.h"

#include "gcomm/core/entry.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/cursor.h"

#include <stdlib.h>
#include <string.h>

void *ls_survey_encode(const struct ls_survey *s, size_t *size)
{
    const char *query = s->query != NULL ? s->query : "";
    const size_t capacity = sizeof(*s) + strlen(query) + 1;
    uint8_t *bytes = ls_alloc_raw(capacity);

    struct ls_writer w = ls_writer_init(bytes, capacity);
    ls_put_u8(&w, LS_RECORD_KIND_SURVEY);
    ls_put_u8(&w, (uint8_t)s->kind);
    ls_put_u64(&w, s->id);
    ls_put_i64(&w, s->seqno);
    ls_put_str(&w, s->table.db);
    ls_put_str(&w, s->table.name);
    ls_put_u8(&w, s->table.is_local);
    ls_put_u8(&w, s->needs_backup);
    ls_put_u32(&w, s->reading.error);
    ls_put_str(&w, s->reading.value);
    ls_put_bytes(&w, query, strlen(query) + 1);
    LS_ASSERT(!w.failed);
    *size = (size_t)(w.pos - bytes);
    return bytes;
}

bool ls_survey_decode(const void *data, size_t size, struct ls_survey *out)
{
    struct ls_reader r = ls_reader_init(data, size);
    const uint8_t record_kind = ls_get_u8(&r);
    const uint8_t kind = ls_get_u8(&r);

    *out = (struct ls_survey){.id = ls_get_u64(&r)};
    out->seqno = ls_get_i64(&r);
    ls_get_str(&r, out->table.db, sizeof(out->table.db));
    ls_get_str(&r, out->table.name, sizeof(out->table.name));
    out->table.is_local = ls_get_u8(&r) != 0;
    out->needs_backup = ls_get_u8(&r) != 0;
    out->reading.error = ls_get_u32(&r);
    ls_get_str(&r, out->reading.value, sizeof(out->reading.value));
    if (r.failed || record_kind != LS_RECORD_KIND_SURVEY || kind >= LS_SURVEY_KINDS ||
        out->seqno <= 0 ||
        strnlen((const char *)r.pos, ls_reader_left(&r)) + 1 != ls_reader_left(&r)) {
        return false;
    }
    out->kind = (enum ls_survey_kind)kind;
    out->query = (const char *)r.pos;
    return true;
}
