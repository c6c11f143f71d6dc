/* Remembers for each table the last write-set that filled it, and when that became visible. */
#include "certification/order/fills.h"

#include "wsrep/base/assert.h"
#include "wsrep/base/cursor.h"

#define NOTE_MAGIC 0x6c6c6966u /* "fill" */

void ls_fills_add(struct ls_fills *f, uint64_t tables, int64_t seqno)
{
    LS_ASSERT(seqno > 0);
    f->unapplied |= tables;
    for (; tables != 0; tables &= tables - 1) {
        f->seqno[__builtin_ctzll(tables)] = seqno;
    }
}

void ls_fills_applied(struct ls_fills *f, int64_t position, uint64_t tick)
{
    for (uint64_t left = f->unapplied; left != 0; left &= left - 1) {
        const int bit = __builtin_ctzll(left);
        if (f->seqno[bit] <= position) {
            f->seen_from[bit] = tick;
            f->unapplied &= ~(UINT64_C(1) << bit);
        }
    }
}

bool ls_fills_may_be_missed(const struct ls_fills *f, uint64_t tables, uint64_t began_tick,
                            int64_t stored)
{
    for (; tables != 0; tables &= tables - 1) {
        const int bit = __builtin_ctzll(tables);
        if (f->seqno[bit] > stored &&
            ((f->unapplied >> bit & 1) != 0 || f->seen_from[bit] > began_tick)) {
            return true;
        }
    }
    return false;
}

void ls_fills_note_write(uint64_t tables, uint8_t out[LS_FILLS_NOTE_SIZE])
{
    struct ls_writer w = ls_writer_init(out, LS_FILLS_NOTE_SIZE);

    ls_put_u32(&w, NOTE_MAGIC);
    ls_put_u64(&w, tables);
}

uint64_t ls_fills_note_read(const void *bytes, size_t size)
{
    if (size < LS_FILLS_NOTE_SIZE) {
        return 0;
    }
    struct ls_reader r =
        ls_reader_init((const uint8_t *)bytes + size - LS_FILLS_NOTE_SIZE, LS_FILLS_NOTE_SIZE);
    return ls_get_u32(&r) == NOTE_MAGIC ? ls_get_u64(&r) : 0;
}
