/* See feed.h. */
#include "plugin/records/feed.h"

#include "wsrep/base/cursor.h"
#include "wsrep/writeset/writeset.h"

void ls_feed_item_encode(const struct ls_feed_item *item, uint8_t out[LS_FEED_ITEM_SIZE])
{
    struct ls_writer w = ls_writer_init(out, LS_FEED_ITEM_SIZE);

    ls_put_u8(&w, (uint8_t)item->kind);
    ls_put_u8(&w, item->replaces);
    ls_put_u8(&w, item->has_failed);
    ls_put_u8(&w, item->goes_alone);
    ls_put_u32(&w, item->flags);
    ls_put_u32(&w, item->overlap);
    ls_put_u32(&w, item->size);
    ls_put_i64(&w, item->seqno);
    ls_put_bytes(&w, item->uuid.b, sizeof(item->uuid.b));
}

bool ls_feed_item_decode(const uint8_t bytes[LS_FEED_ITEM_SIZE], struct ls_feed_item *out)
{
    struct ls_reader r = ls_reader_init(bytes, LS_FEED_ITEM_SIZE);

    out->kind = (enum ls_feed_kind)ls_get_u8(&r);
    out->replaces = ls_get_u8(&r) != 0;
    out->has_failed = ls_get_u8(&r) != 0;
    out->goes_alone = ls_get_u8(&r) != 0;
    out->flags = ls_get_u32(&r);
    out->overlap = ls_get_u32(&r);
    out->size = ls_get_u32(&r);
    out->seqno = ls_get_i64(&r);
    ls_get_bytes(&r, out->uuid.b, sizeof(out->uuid.b));
    return out->kind >= LS_FEED_APPLY && out->kind <= LS_FEED_FINISH &&
           (out->flags & ~LS_WS_FLAGS_ALL) == 0 && out->size <= LS_WS_MAX_SIZE;
}

void ls_feed_answer_encode(const struct ls_feed_answer *a, uint8_t out[LS_FEED_ANSWER_SIZE])
{
    struct ls_writer w = ls_writer_init(out, LS_FEED_ANSWER_SIZE);

    ls_put_i64(&w, a->seqno);
    ls_put_u64(&w, a->vote);
    ls_put_u32(&w, a->error);
    ls_put_u8(&w, a->refused);
    ls_put_bytes(&w, a->text, sizeof(a->text));
}

void ls_feed_answer_decode(const uint8_t bytes[LS_FEED_ANSWER_SIZE], struct ls_feed_answer *out)
{
    struct ls_reader r = ls_reader_init(bytes, LS_FEED_ANSWER_SIZE);

    out->seqno = ls_get_i64(&r);
    out->vote = ls_get_u64(&r);
    out->error = ls_get_u32(&r);
    out->refused = ls_get_u8(&r) != 0;
    ls_get_bytes(&r, out->text, sizeof(out->text));
    out->text[sizeof(out->text) - 1] = '\0';
}
