/* See reservation.h. */
#include "plugin/records/reservation.h"

#include "gcomm/core/entry.h"
#include "wsrep/base/cursor.h"

#define MAGIC UINT32_C(0x31514553) /* "SEQ1" */

static void put_pair(struct ls_writer *w, uint64_t first, uint64_t second)
{
    ls_put_u64(w, first);
    ls_put_u64(w, second);
}

static void get_pair(struct ls_reader *r, uint64_t *first, uint64_t *second)
{
    *first = ls_get_u64(r);
    *second = ls_get_u64(r);
}

void ls_reservation_encode(const struct ls_reservation *r, uint8_t out[LS_RESERVATION_SIZE])
{
    struct ls_writer w = ls_writer_init(out, LS_RESERVATION_SIZE);

    ls_put_u32(&w, MAGIC);
    put_pair(&w, r->name.lo, r->name.hi);
    put_pair(&w, r->until.round, r->until.at);
    put_pair(&w, r->floor.round, r->floor.at);
}

bool ls_reservation_decode(const void *data, size_t size, struct ls_reservation *out)
{
    if (size != LS_RESERVATION_SIZE) {
        return false;
    }
    struct ls_reader r = ls_reader_init(data, size);
    const uint32_t magic = ls_get_u32(&r);

    get_pair(&r, &out->name.lo, &out->name.hi);
    get_pair(&r, &out->until.round, &out->until.at);
    get_pair(&r, &out->floor.round, &out->floor.at);
    return magic == MAGIC;
}

void ls_sequence_report_encode(const struct ls_sequence_report *r,
                               uint8_t out[LS_SEQUENCE_REPORT_SIZE])
{
    struct ls_writer w = ls_writer_init(out, LS_SEQUENCE_REPORT_SIZE);

    ls_put_u8(&w, LS_RECORD_KIND_SEQUENCE);
    ls_put_u8(&w, (uint8_t)r->kind);
    ls_put_u64(&w, (uint64_t)r->since);
    put_pair(&w, r->name.lo, r->name.hi);
    put_pair(&w, r->ceiling.round, r->ceiling.at);
}

bool ls_sequence_report_decode(const void *data, size_t size, struct ls_sequence_report *out)
{
    if (size != LS_SEQUENCE_REPORT_SIZE) {
        return false;
    }
    struct ls_reader r = ls_reader_init(data, size);
    const uint8_t record_kind = ls_get_u8(&r), kind = ls_get_u8(&r);

    out->kind = (enum ls_sequence_report_kind)kind;
    out->since = (int64_t)ls_get_u64(&r);
    get_pair(&r, &out->name.lo, &out->name.hi);
    get_pair(&r, &out->ceiling.round, &out->ceiling.at);
    return record_kind == LS_RECORD_KIND_SEQUENCE && kind >= LS_SEQUENCE_ROW &&
           kind <= LS_SEQUENCES_READY && out->since > 0;
}
