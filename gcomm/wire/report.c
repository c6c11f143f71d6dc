/* Encodes and decodes the REPORT frame. */
#include "gcomm/wire/report.h"

#include "wsrep/base/assert.h"
#include "wsrep/base/cursor.h"
#include "wsrep/base/text.h"

#define DRAINED 1
#define NO_REPLICA 2
#define SST_FASTER 4
#define SPLIT_WRITES 8
#define NO_COUNT UINT32_MAX

static void put_transfer(struct ls_writer *w, const struct ls_report_transfer *t)
{
    ls_put_u8(w, t->phase);
    ls_put_u8(w, t->sends);
    ls_put_u64(w, t->done);
    ls_put_u64(w, t->total);
    ls_put_u64(w, t->rate);
    ls_put_u32(w, t->elapsed_s);
    ls_put_str(w, t->peer);
}

/* What is no transfer is left out, as any later field is. */
static struct ls_report_transfer get_transfer(struct ls_reader *r)
{
    struct ls_report_transfer t = {.phase = ls_get_u8(r)};

    t.sends = ls_get_u8(r) != 0;
    t.done = ls_get_u64(r);
    t.total = ls_get_u64(r);
    t.rate = ls_get_u64(r);
    t.elapsed_s = ls_get_u32(r);
    ls_get_str(r, t.peer, sizeof(t.peer));
    bool valid = !r->failed && t.phase != 0 && (t.done | t.total | t.rate) < (UINT64_C(1) << 56);
    return valid ? t : (struct ls_report_transfer){};
}

static void put_statement(struct ls_writer *w, const struct ls_restart_statement *s)
{
    ls_put_bytes(w, s->id.b, sizeof(s->id.b));
    ls_put_u64(w, s->epoch);
    ls_put_bytes(w, s->epoch_id.b, sizeof(s->epoch_id.b));
    ls_put_u8(w, s->has_log);
    ls_put_u8(w, s->fit);
    ls_put_i64(w, s->holds);
    ls_put_i64(w, s->last_seqno);
    ls_put_u64(w, s->term);
    ls_put_u8(w, (uint8_t)s->count);
    for (uint32_t i = 0; i < s->count; i++) {
        ls_put_u32(w, s->members[i]);
    }
    ls_put_bytes(w, s->choice.b, sizeof(s->choice.b));
}

static struct ls_restart_statement get_statement(struct ls_reader *r)
{
    struct ls_restart_statement s = {};

    ls_get_bytes(r, s.id.b, sizeof(s.id.b));
    s.epoch = ls_get_u64(r);
    ls_get_bytes(r, s.epoch_id.b, sizeof(s.epoch_id.b));
    s.has_log = ls_get_u8(r) != 0;
    s.fit = ls_get_u8(r) != 0;
    s.holds = ls_get_i64(r);
    s.last_seqno = ls_get_i64(r);
    s.term = ls_get_u64(r);
    s.count = ls_get_u8(r);
    for (uint32_t i = 0; i < s.count && i < LS_RESTART_MEMBERS_MAX; i++) {
        s.members[i] = ls_get_u32(r);
    }
    ls_get_bytes(r, s.choice.b, sizeof(s.choice.b));
    bool valid = !r->failed && s.count <= LS_RESTART_MEMBERS_MAX && !ls_uuid_is_zero(&s.id);
    return valid ? s : (struct ls_restart_statement){};
}

static void put_disks(struct ls_writer *w, const struct ls_report_disks *disks)
{
    ls_put_u8(w, disks->count);
    for (const struct ls_report_disk *d = disks->at; d < disks->at + disks->count; d++) {
        ls_put_u64(w, d->free_bytes);
        ls_put_u64(w, d->size_bytes);
        ls_put_u32(w, d->full_in_s);
        ls_put_u8(w, d->holds);
        ls_put_u8(w, d->full);
        ls_put_str(w, d->path);
    }
}

static struct ls_report_disks get_disks(struct ls_reader *r)
{
    struct ls_report_disks disks = {.count = ls_get_u8(r)};
    bool valid = disks.count <= LS_REPORT_DISKS;

    for (struct ls_report_disk *d = disks.at; valid && d < disks.at + disks.count; d++) {
        d->free_bytes = ls_get_u64(r);
        d->size_bytes = ls_get_u64(r);
        d->full_in_s = ls_get_u32(r);
        d->holds = ls_get_u8(r);
        d->full = ls_get_u8(r) != 0;
        ls_get_str(r, d->path, sizeof(d->path));
        valid = (d->free_bytes | d->size_bytes) <= INT64_MAX;
    }
    return valid && !r->failed ? disks : (struct ls_report_disks){};
}

/* Returns its size; 0: it is absent or too long. */
static size_t get_text(struct ls_reader *r, size_t limit, const char **out)
{
    const size_t size = ls_get_u16(r);
    const char *text = (const char *)ls_get_view(r, size);

    *out = !r->failed && size > 0 && size < limit ? text : NULL;
    return *out != NULL ? size : 0;
}

size_t ls_report_encode(const struct ls_report *r, uint8_t out[LS_REPORT_FRAME_MAX])
{
    struct ls_writer w =
        ls_writer_init(out + LS_FRAME_HEADER_SIZE, LS_REPORT_FRAME_MAX - LS_FRAME_HEADER_SIZE);

    ls_put_i64(&w, r->applied);
    ls_put_u32(&w, r->sync_us);
    ls_put_u16(&w, r->sql_port);
    ls_put_u16(&w, r->health_port);
    ls_put_u16(&w, r->format);
    ls_put_u8(&w, (r->drained ? DRAINED : 0) | (r->no_replica ? NO_REPLICA : 0) |
                      (r->transfer.sst_faster ? SST_FASTER : 0) |
                      (r->split_writes ? SPLIT_WRITES : 0));
    ls_put_str(&w, r->version);
    ls_put_i64(&w, r->calm_at);
    put_transfer(&w, &r->transfer);
    ls_put_u16(&w, (uint16_t)r->job_size);
    ls_put_bytes(&w, r->job, r->job_size);
    ls_put_i64(&w, r->has_lag ? r->lag_us : -1);
    put_statement(&w, &r->restart);
    put_disks(&w, &r->disks);
    ls_put_u32(&w, r->has_connections ? r->connections : NO_COUNT);
    ls_put_u8(&w, r->hooks);
    ls_put_u8(&w, r->patches);
    ls_put_u32(&w, r->abilities);
    ls_put_u16(&w, (uint16_t)r->excerpt_size);
    ls_put_bytes(&w, r->excerpt, r->excerpt_size);
    LS_ASSERT(!w.failed);
    size_t size = (size_t)(w.pos - out);
    ls_frame_seal(out, LS_FRAME_VERSION, LS_FRAME_REPORT, (uint32_t)(size - LS_FRAME_HEADER_SIZE),
                  0);
    return size;
}

bool ls_report_decode(const uint8_t *body, size_t size, struct ls_report *out)
{
    struct ls_reader r = ls_reader_init(body, size);

    *out = (struct ls_report){};
    out->applied = ls_get_i64(&r);
    out->sync_us = ls_get_u32(&r);
    out->sql_port = ls_get_u16(&r);
    out->health_port = ls_get_u16(&r);
    out->format = ls_get_u16(&r);
    uint8_t flags = ls_get_u8(&r);
    out->drained = (flags & DRAINED) != 0;
    out->no_replica = (flags & NO_REPLICA) != 0;
    out->split_writes = (flags & SPLIT_WRITES) != 0;
    ls_get_str(&r, out->version, sizeof(out->version));
    out->calm_at = ls_get_i64(&r);
    struct ls_reader later = r;
    out->transfer = get_transfer(&later);
    out->transfer.sst_faster = (flags & SST_FASTER) != 0;
    out->job_size = get_text(&later, LS_REPORT_JOB_SIZE, &out->job);
    int64_t lag_us = ls_get_i64(&later);
    out->has_lag = !later.failed && lag_us >= 0 && lag_us <= LS_COUNT_MAX;
    out->lag_us = out->has_lag ? lag_us : 0;
    out->restart = get_statement(&later);
    out->disks = get_disks(&later);
    out->connections = ls_get_u32(&later);
    out->has_connections = !later.failed && out->connections != NO_COUNT;
    const uint8_t hooks = ls_get_u8(&later);
    out->hooks = !later.failed && hooks <= LS_HOOKS_LACKING ? hooks : LS_HOOKS_UNKNOWN;
    const uint8_t patches = ls_get_u8(&later);
    const uint32_t abilities = ls_get_u32(&later);
    out->patches = !later.failed ? patches : LS_PATCHING_UNKNOWN;
    out->abilities = !later.failed ? abilities : 0;
    out->excerpt_size = get_text(&later, LS_REPORT_EXCERPT_SIZE, &out->excerpt);
    for (const char *c = out->version; *c != '\0'; c++) {
        if (ls_text_is_control(*c)) {
            return false;
        }
    }
    return !r.failed && out->applied >= -1;
}
