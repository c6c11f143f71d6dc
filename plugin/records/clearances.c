/* See clearances.h. */
#include "plugin/records/clearances.h"

#include "wsrep/base/assert.h"
#include "wsrep/base/cursor.h"

void ls_clearance_encode(const struct ls_clearance *c, uint8_t out[LS_CLEARANCE_SIZE])
{
    struct ls_writer w = ls_writer_init(out, LS_CLEARANCE_SIZE);

    LS_ASSERT(c->word < LS_WORD_NONE);
    ls_put_u8(&w, LS_RECORD_KIND_CLEARANCE);
    ls_put_u8(&w, (uint8_t)c->word);
    ls_put_i64(&w, c->seqno);
}

bool ls_clearance_decode(const void *data, size_t size, struct ls_clearance *out)
{
    struct ls_reader r = ls_reader_init(data, size);
    uint8_t record_kind = ls_get_u8(&r);
    uint8_t word = ls_get_u8(&r);

    out->word = word < LS_WORD_NONE ? (enum ls_clearance_word)word : LS_WORD_NONE;
    out->seqno = ls_get_i64(&r);
    return size == LS_CLEARANCE_SIZE && record_kind == LS_RECORD_KIND_CLEARANCE &&
           out->word != LS_WORD_NONE && out->seqno > 0;
}

enum ls_clearance_state ls_clearance_next(enum ls_clearance_state from, enum ls_clearance_word word)
{
    static const enum ls_clearance_state next[LS_CLEARANCE_ABANDONED + 1][LS_WORD_NONE + 1] = {
        [LS_CLEARANCE_OPEN] = {LS_CLEARANCE_EXECUTE, LS_CLEARANCE_SKIP, LS_CLEARANCE_CONFIRMED,
                               LS_CLEARANCE_SKIP, LS_CLEARANCE_DROP},
        [LS_CLEARANCE_CONFIRMED] = {LS_CLEARANCE_EXECUTE, LS_CLEARANCE_SKIP,
                                    [LS_WORD_DROP] = LS_CLEARANCE_DROP},
        [LS_CLEARANCE_EXECUTE] = {[LS_WORD_LONG] = LS_CLEARANCE_LONG,
                                  LS_CLEARANCE_FINISHED,
                                  LS_CLEARANCE_FINISHED},
        [LS_CLEARANCE_LONG] = {[LS_WORD_FINISH] = LS_CLEARANCE_FINISHED, LS_CLEARANCE_ABANDONED},
    };

    word = word == LS_WORD_BUILD ? LS_WORD_SKIP : word;
    return next[from][word] != LS_CLEARANCE_OPEN ? next[from][word] : from;
}
