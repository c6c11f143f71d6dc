/* Encodes and decodes the REPORT frame. */
#include "gcomm/wire/report.h"

#include "wsrep/base/assert.h"
#include "wsrep/base/cursor.h"
#include "wsrep/base/text.h"

#include "report.pb-c.h"

#include <stdio.h>
#include <string.h>

constexpr uint32_t NO_COUNT = UINT32_MAX;
constexpr uint64_t AMOUNT_LIMIT = UINT64_C(1) << 56; /* of a transfer: times 100 it still fits */

/* Copies a text to `room`, and returns its size; 0: it is absent or too long. */
static size_t keep_text(const uint8_t *text, size_t size, char *room, size_t limit,
                        const char **out)
{
    *out = text != NULL && size > 0 && size < limit ? memcpy(room, text, size) : NULL;
    return *out != NULL ? size : 0;
}

/* ---- the protocol buffer ---- */

/* The packer only reads what its message points to, but the fields are not const. */
static void *borrow(const void *data)
{
    return (void *)(uintptr_t)data;
}

static ProtobufCBinaryData bytes_of(const void *data, size_t size)
{
    return (ProtobufCBinaryData){.len = size, .data = borrow(data)};
}

static Lockstep__Report__Transfer pack_transfer(const struct ls_report_transfer *t)
{
    Lockstep__Report__Transfer m = LOCKSTEP__REPORT__TRANSFER__INIT;

    m.phase = t->phase;
    m.sends = t->sends;
    m.done = t->done;
    m.total = t->total;
    m.rate = t->rate;
    m.elapsed_s = t->elapsed_s;
    m.peer = borrow(t->peer);
    return m;
}

static Lockstep__Report__Statement pack_statement(const struct ls_restart_statement *s)
{
    Lockstep__Report__Statement m = LOCKSTEP__REPORT__STATEMENT__INIT;

    m.id = bytes_of(s->id.b, sizeof(s->id.b));
    m.epoch = s->epoch;
    m.epoch_id = bytes_of(s->epoch_id.b, sizeof(s->epoch_id.b));
    m.has_log = s->has_log;
    m.fit = s->fit;
    m.holds = s->holds;
    m.last_seqno = s->last_seqno;
    m.term = s->term;
    m.n_members = s->count;
    m.members = borrow(s->members);
    m.choice = bytes_of(s->choice.b, sizeof(s->choice.b));
    return m;
}

static Lockstep__Report__Disk pack_disk(const struct ls_report_disk *d)
{
    Lockstep__Report__Disk m = LOCKSTEP__REPORT__DISK__INIT;

    m.free_bytes = d->free_bytes;
    m.size_bytes = d->size_bytes;
    m.full_in_s = d->full_in_s;
    m.holds = d->holds;
    m.full = d->full;
    m.path = borrow(d->path);
    return m;
}

static size_t pack(const struct ls_report *r, uint8_t *body, size_t room)
{
    Lockstep__Report m = LOCKSTEP__REPORT__INIT;
    Lockstep__Report__Transfer transfer = pack_transfer(&r->transfer);
    Lockstep__Report__Statement statement = pack_statement(&r->restart);
    Lockstep__Report__Disk disks[LS_REPORT_DISKS], *disk_list[LS_REPORT_DISKS];

    m.applied = r->applied;
    m.calm_at = r->calm_at;
    m.sync_us = r->sync_us;
    m.sql_port = r->sql_port;
    m.health_port = r->health_port;
    m.format = r->format;
    m.version = borrow(r->version);
    m.drained = r->drained;
    m.no_replica = r->no_replica;
    m.split_writes = r->split_writes;
    m.sst_faster = r->transfer.sst_faster;
    m.transfer = r->transfer.phase != 0 ? &transfer : NULL;
    m.restart = !ls_uuid_is_zero(&r->restart.id) ? &statement : NULL;
    for (size_t i = 0; i < r->disks.count; i++) {
        disks[i] = pack_disk(&r->disks.at[i]);
        disk_list[i] = &disks[i];
    }
    m.n_disks = r->disks.count;
    m.disks = disk_list;
    if (r->has_lag) {
        m.lag_case = LOCKSTEP__REPORT__LAG_LAG_US;
        m.lag_us = r->lag_us;
    }
    if (r->has_connections) {
        m.clients_case = LOCKSTEP__REPORT__CLIENTS_CONNECTIONS;
        m.connections = r->connections;
    }
    m.hooks = r->hooks;
    m.patches = r->patches;
    m.abilities = r->abilities;
    m.server_release = r->server_release;
    m.job = bytes_of(r->job, r->job_size);
    m.excerpt = bytes_of(r->excerpt, r->excerpt_size);
    LS_ASSERT(lockstep__report__get_packed_size(&m) <= room);
    return lockstep__report__pack(&m, body);
}

/* These two return 0, which means unknown, for a number that does not fit. */
static uint8_t as_u8(uint32_t value)
{
    return value <= UINT8_MAX ? (uint8_t)value : 0;
}

static uint16_t as_u16(uint32_t value)
{
    return value <= UINT16_MAX ? (uint16_t)value : 0;
}

static bool unpack_uuid(ProtobufCBinaryData bytes, struct ls_uuid *out)
{
    if (bytes.len != sizeof(out->b)) {
        return false;
    }
    memcpy(out->b, bytes.data, sizeof(out->b));
    return true;
}

static struct ls_report_transfer unpack_transfer(const Lockstep__Report__Transfer *m)
{
    struct ls_report_transfer t = {.phase = as_u8(m->phase),
                                   .sends = m->sends != 0,
                                   .done = m->done,
                                   .total = m->total,
                                   .rate = m->rate,
                                   .elapsed_s = m->elapsed_s};

    snprintf(t.peer, sizeof(t.peer), "%s", m->peer);
    return t;
}

/* A statement is taken whole or not at all, since a part of its members would be a wrong roster. */
static struct ls_restart_statement unpack_statement(const Lockstep__Report__Statement *m)
{
    struct ls_restart_statement s = {.epoch = m->epoch,
                                     .has_log = m->has_log != 0,
                                     .fit = m->fit != 0,
                                     .holds = m->holds,
                                     .last_seqno = m->last_seqno,
                                     .term = m->term};

    if (m->n_members > LS_RESTART_MEMBERS_MAX || !unpack_uuid(m->id, &s.id) ||
        !unpack_uuid(m->epoch_id, &s.epoch_id) || !unpack_uuid(m->choice, &s.choice)) {
        return (struct ls_restart_statement){};
    }
    for (; s.count < m->n_members; s.count++) {
        s.members[s.count] = m->members[s.count];
    }
    return s;
}

static struct ls_report_disk unpack_disk(const Lockstep__Report__Disk *m)
{
    struct ls_report_disk d = {.free_bytes = m->free_bytes,
                               .size_bytes = m->size_bytes,
                               .full_in_s = m->full_in_s,
                               .holds = (uint8_t)m->holds, /* later bits are ignored */
                               .full = m->full != 0};

    snprintf(d.path, sizeof(d.path), "%s", m->path);
    return d;
}

static bool unpack(const uint8_t *body, size_t size, struct ls_report *out,
                   struct ls_report_texts *texts)
{
    Lockstep__Report *m = lockstep__report__unpack(NULL, size, body);

    if (m == NULL) {
        return false;
    }
    out->applied = m->applied;
    out->calm_at = m->calm_at;
    out->sync_us = m->sync_us;
    out->sql_port = as_u16(m->sql_port);
    out->health_port = as_u16(m->health_port);
    out->format = as_u16(m->format);
    snprintf(out->version, sizeof(out->version), "%s", m->version);
    out->drained = m->drained != 0;
    out->no_replica = m->no_replica != 0;
    out->split_writes = m->split_writes != 0;
    if (m->transfer != NULL) {
        out->transfer = unpack_transfer(m->transfer);
    }
    out->transfer.sst_faster = m->sst_faster != 0;
    if (m->restart != NULL) {
        out->restart = unpack_statement(m->restart);
    }
    for (size_t i = 0; i < m->n_disks && i < LS_REPORT_DISKS; i++) {
        out->disks.at[out->disks.count++] = unpack_disk(m->disks[i]);
    }
    out->lag_us = m->lag_case == LOCKSTEP__REPORT__LAG_LAG_US ? m->lag_us : -1;
    out->connections =
        m->clients_case == LOCKSTEP__REPORT__CLIENTS_CONNECTIONS ? m->connections : NO_COUNT;
    out->hooks = as_u8(m->hooks);
    out->patches = as_u8(m->patches);
    out->abilities = m->abilities;
    out->server_release = m->server_release;
    out->job_size = keep_text(m->job.data, m->job.len, texts->job, sizeof(texts->job), &out->job);
    out->excerpt_size = keep_text(m->excerpt.data, m->excerpt.len, texts->excerpt,
                                  sizeof(texts->excerpt), &out->excerpt);
    lockstep__report__free_unpacked(m, NULL);
    return true;
}

/* ---- the layout of wire version 10 ----
 *
 * The fields follow each other as put_report() writes them, and a reader ignores further ones. An
 * absent transfer or statement is all zeros, an absent lag is -1, and an unknown number of
 * connections is NO_COUNT. */

enum { DRAINED = 1, NO_REPLICA = 2, SST_FASTER = 4, SPLIT_WRITES = 8 };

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

static struct ls_report_transfer get_transfer(struct ls_reader *r)
{
    struct ls_report_transfer t = {.phase = ls_get_u8(r)};

    t.sends = ls_get_u8(r) != 0;
    t.done = ls_get_u64(r);
    t.total = ls_get_u64(r);
    t.rate = ls_get_u64(r);
    t.elapsed_s = ls_get_u32(r);
    ls_get_str(r, t.peer, sizeof(t.peer));
    return t;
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
    r->failed |= s.count > LS_RESTART_MEMBERS_MAX;
    return s;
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

    r->failed |= disks.count > LS_REPORT_DISKS;
    for (struct ls_report_disk *d = disks.at; !r->failed && d < disks.at + disks.count; d++) {
        d->free_bytes = ls_get_u64(r);
        d->size_bytes = ls_get_u64(r);
        d->full_in_s = ls_get_u32(r);
        d->holds = ls_get_u8(r);
        d->full = ls_get_u8(r) != 0;
        ls_get_str(r, d->path, sizeof(d->path));
    }
    return disks;
}

static size_t get_text(struct ls_reader *r, char *room, size_t limit, const char **out)
{
    const size_t size = ls_get_u16(r);

    return keep_text(ls_get_view(r, size), size, room, limit, out);
}

static size_t put_report(const struct ls_report *r, uint8_t *body, size_t room)
{
    struct ls_writer w = ls_writer_init(body, room);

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
    return (size_t)(w.pos - body);
}

static bool get_report(const uint8_t *body, size_t size, struct ls_report *out,
                       struct ls_report_texts *texts)
{
    struct ls_reader r = ls_reader_init(body, size);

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
    out->transfer = get_transfer(&r);
    out->transfer.sst_faster = (flags & SST_FASTER) != 0;
    out->job_size = get_text(&r, texts->job, sizeof(texts->job), &out->job);
    out->lag_us = ls_get_i64(&r);
    out->restart = get_statement(&r);
    out->disks = get_disks(&r);
    out->connections = ls_get_u32(&r);
    out->hooks = ls_get_u8(&r);
    out->patches = ls_get_u8(&r);
    out->abilities = ls_get_u32(&r);
    out->excerpt_size = get_text(&r, texts->excerpt, sizeof(texts->excerpt), &out->excerpt);
    return !r.failed;
}

/* ---- both ---- */

size_t ls_report_encode(const struct ls_report *r, uint8_t version,
                        uint8_t out[LS_REPORT_FRAME_MAX])
{
    constexpr size_t room = LS_REPORT_FRAME_MAX - LS_FRAME_HEADER_SIZE;
    uint8_t *body = out + LS_FRAME_HEADER_SIZE;
    const bool is_packed = version >= LS_FORMAT_11;

    LS_ASSERT(r->disks.count <= LS_REPORT_DISKS && r->restart.count <= LS_RESTART_MEMBERS_MAX);
    const size_t size = is_packed ? pack(r, body, room) : put_report(r, body, room);
    ls_frame_seal(out, is_packed ? version : LS_FRAME_VERSION, LS_FRAME_REPORT, (uint32_t)size, 0);
    return LS_FRAME_HEADER_SIZE + size;
}

/* Clears each part that is absent or out of range. */
static void drop_unusable(struct ls_report *r)
{
    const struct ls_report_transfer *t = &r->transfer;

    if (t->phase == 0 || (t->done | t->total | t->rate) >= AMOUNT_LIMIT) {
        r->transfer = (struct ls_report_transfer){.sst_faster = t->sst_faster};
    }
    if (ls_uuid_is_zero(&r->restart.id)) {
        r->restart = (struct ls_restart_statement){};
    }
    for (size_t i = 0; i < r->disks.count; i++) {
        if ((r->disks.at[i].free_bytes | r->disks.at[i].size_bytes) > INT64_MAX) {
            r->disks = (struct ls_report_disks){};
        }
    }
    r->has_lag = r->lag_us >= 0 && r->lag_us <= LS_COUNT_MAX;
    r->lag_us = r->has_lag ? r->lag_us : 0;
    r->has_connections = r->connections != NO_COUNT;
    r->connections = r->has_connections ? r->connections : 0;
    r->hooks = r->hooks <= LS_HOOKS_LACKING ? r->hooks : LS_HOOKS_UNKNOWN;
}

bool ls_report_decode(const uint8_t *body, size_t size, uint8_t version, struct ls_report *out,
                      struct ls_report_texts *texts)
{
    *out = (struct ls_report){};
    if (size > LS_REPORT_BODY_MAX ||
        !(version >= LS_FORMAT_11 ? unpack : get_report)(body, size, out, texts)) {
        return false;
    }
    drop_unusable(out);
    for (const char *c = out->version; *c != '\0'; c++) {
        if (ls_text_is_control(*c)) {
            return false;
        }
    }
    return out->applied >= -1;
}
