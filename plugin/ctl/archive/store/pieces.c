/* See pieces.h. Names sort by the last index. Its first digits are a folder, so that no directory
 * of a file:// archive gets too many files. */
#include "plugin/ctl/archive/store/pieces.h"

#include "gcomm/core/core.h"
#include "plugin/ctl/archive/store/piece_index.h"
#include "wsrep/base/alloc.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define VERSION 1
#define PER_FOLDER 100000
#define TIMELINES "timelines/"
#define CHAPTERS "index/"
#define TIMELINES_MAX 100000
#define CANDIDATES 8
#define CHAIN "%016" PRIx64 ".%016" PRIx64

char *ls_piece_folder(int timeline)
{
    return ls_ctl_format("log/%d/", timeline);
}

char *ls_piece_bound(int timeline, uint64_t index)
{
    return ls_ctl_format("log/%d/%015" PRIu64 "/%05" PRIu64, timeline, index / PER_FOLDER,
                         index % PER_FOLDER);
}

char *ls_piece_name(int timeline, const struct ls_piece_id *id)
{
    LS_AUTO char *bound = ls_piece_bound(timeline, id->end_index);
    bool chapter = id->pieces > 0;

    return ls_ctl_format(
        "%s%s-%" PRId64 "-" CHAIN "-%" PRIu64 "-%" PRId64 "-" CHAIN "-%" PRIu32 "-%08" PRIx32,
        chapter ? CHAPTERS : "log/", bound + strlen("log/"), id->end_seqno, id->end_chain.hi,
        id->end_chain.lo, id->base_index, id->base_seqno, id->base_chain.hi, id->base_chain.lo,
        id->written_s, chapter ? id->pieces : id->writer);
}

char *ls_piece_payload_stem(int timeline, const struct ls_entry *e)
{
    LS_AUTO char *bound = ls_piece_bound(timeline, e->index);

    return ls_ctl_format("%s-payload-" CHAIN, bound, e->chain.hi, e->chain.lo);
}

/* Passes a number and the character after it. */
static uint64_t take_number(const char **at, int base)
{
    char *end;
    uint64_t number = strtoull(*at, &end, base);

    *at = *end != '\0' ? end + 1 : end;
    return number;
}

static struct ls_hash128 take_chain(const char **at)
{
    uint64_t hi = take_number(at, 16);

    return (struct ls_hash128){.hi = hi, .lo = take_number(at, 16)};
}

/* A name counts only if we would have written it like that. */
bool ls_piece_parse_name(const char *name, uint64_t stored, struct ls_piece_id *id)
{
    const char *at = name + strcspn(name, "/");

    at += *at != '\0';
    int timeline = (int)take_number(&at, 10);
    id->end_index = take_number(&at, 10) * PER_FOLDER;
    id->end_index += take_number(&at, 10);
    id->end_seqno = (int64_t)take_number(&at, 10);
    id->end_chain = take_chain(&at);
    id->base_index = take_number(&at, 10);
    id->base_seqno = (int64_t)take_number(&at, 10);
    id->base_chain = take_chain(&at);
    id->written_s = (uint32_t)take_number(&at, 10);
    id->writer = (uint32_t)take_number(&at, 16);
    id->stored = stored;
    id->pieces = strncmp(name, CHAPTERS, strlen(CHAPTERS)) == 0 ? id->writer : 0;
    LS_AUTO char *again = ls_piece_name(timeline, id);
    return strcmp(again, name) == 0 && id->base_index < id->end_index;
}

/* ---- the content ---- */

void ls_piece_begin(struct ls_ctl_buf *piece, const struct ls_log_reader *r,
                    const struct ls_log_pos *base, const struct ls_ctl_buf *config)
{
    const void *context;
    uint64_t end;
    const struct ls_segment_header *segment = ls_log_reader_segment(r, &context, &end);
    bool begins = segment->base.index == base->index;
    uint8_t head[32], current[LS_CORE_CONTEXT_MAX];
    struct ls_writer w = ls_writer_init(head, sizeof(head));
    size_t size = segment->context_size;

    if (!begins && config->size > 0) {
        size = ls_core_context_for_readers(config->text, config->size, current, sizeof(current));
        context = current;
    }
    ls_put_u8(&w, VERSION);
    ls_put_u8(&w, begins);
    ls_put_u64(&w, base->term);
    ls_put_u32(&w, begins ? segment->begun_s : 0);
    ls_put_u32(&w, (uint32_t)size);
    piece->size = 0;
    ls_ctl_buf_bytes(piece, head, (size_t)(w.pos - head));
    ls_ctl_buf_bytes(piece, context, size);
}

/* Its index and chain hash follow from the entry before. */
void ls_piece_add(struct ls_ctl_buf *piece, const struct ls_entry *e)
{
    uint8_t head[80];
    struct ls_writer w = ls_writer_init(head, sizeof(head));

    ls_put_u64(&w, e->term);
    ls_put_i64(&w, e->seqno);
    ls_put_bytes(&w, &e->sub.origin, sizeof(e->sub.origin));
    ls_put_u64(&w, e->sub.incarnation);
    ls_put_u64(&w, e->sub.id);
    ls_put_u8(&w, e->type);
    ls_put_u8(&w, e->flags);
    ls_put_u8(&w, e->verdict);
    ls_put_u32(&w, e->size);
    ls_put_u64(&w, e->payload_hash);
    ls_ctl_buf_bytes(piece, head, (size_t)(w.pos - head));
}

bool ls_piece_open(struct ls_piece_reader *r, const struct ls_ctl_buf *piece,
                   const struct ls_piece_id *id)
{
    *r = (struct ls_piece_reader){
        .bytes = ls_reader_init(piece->text, piece->size),
        .pos = {.index = id->base_index, .seqno = id->base_seqno, .chain = id->base_chain}};
    bool known = ls_get_u8(&r->bytes) == VERSION;
    r->begins_segment = ls_get_u8(&r->bytes) != 0;
    r->pos.term = ls_get_u64(&r->bytes);
    r->segment.base = r->pos;
    r->segment.begun_s = ls_get_u32(&r->bytes);
    r->segment.context_size = ls_get_u32(&r->bytes);
    r->context = ls_get_view(&r->bytes, r->segment.context_size);
    if (!known || r->bytes.failed || r->segment.context_size > LS_LOG_CONTEXT_CAP) {
        return false;
    }
    struct ls_piece_reader ahead = *r;
    struct ls_entry e;
    while (ls_piece_next(&ahead, &e)) {
    }
    return !ahead.bytes.failed && ahead.pos.index == id->end_index &&
           ahead.pos.seqno == id->end_seqno && ls_hash128_equal(ahead.pos.chain, id->end_chain);
}

bool ls_piece_next(struct ls_piece_reader *r, struct ls_entry *out)
{
    struct ls_reader *b = &r->bytes;

    if (ls_reader_left(b) == 0) {
        return false;
    }
    *out = (struct ls_entry){.index = r->pos.index + 1, .term = ls_get_u64(b)};
    out->seqno = ls_get_i64(b);
    ls_get_bytes(b, &out->sub.origin, sizeof(out->sub.origin));
    out->sub.incarnation = ls_get_u64(b);
    out->sub.id = ls_get_u64(b);
    out->type = ls_get_u8(b);
    out->flags = ls_get_u8(b);
    out->verdict = ls_get_u8(b);
    out->size = ls_get_u32(b);
    out->payload_hash = ls_get_u64(b);
    out->payload = out->size <= LS_PIECE_BYTES ? ls_get_view(b, out->size) : NULL;
    out->chain = ls_entry_chain(r->pos.chain, out);
    if (!b->failed) {
        r->pos = ls_entry_pos(out);
    }
    return !b->failed;
}

/* ---- timelines ---- */

static bool note_timeline(void *ctx, const char *name, uint64_t size)
{
    char *end;
    long number = strtol(name + strlen(TIMELINES), &end, 10);
    int *newest = ctx;

    *newest = *end == '\0' && number > *newest && number < TIMELINES_MAX ? (int)number : *newest;
    return true;
}

enum ls_rc ls_pieces_newest_timeline(struct ls_bucket *b, int *out, struct ls_error *err)
{
    *out = 0;
    return ls_bucket_list(b, TIMELINES, NULL, note_timeline, out, err);
}

enum ls_rc ls_pieces_add_timeline(struct ls_bucket *b, int timeline, struct ls_error *err)
{
    LS_AUTO char *name = ls_ctl_format(TIMELINES "%d", timeline);

    return ls_bucket_put(b, name, "", 0, NULL, err);
}

struct collection {
    struct ls_pieces *pieces;
    size_t capacity, left;
    uint64_t to_index;
};

static bool collect(void *ctx, const char *name, uint64_t size)
{
    struct collection *c = ctx;
    struct ls_pieces *p = c->pieces;
    struct ls_piece_id id;

    if (!ls_piece_parse_name(name, size, &id)) {
        return true;
    }
    if (id.end_index > c->to_index) {
        return false;
    }
    if (p->count >= c->capacity) {
        c->capacity = 2 * p->count + CANDIDATES;
        p->items = ls_resize_array(p->items, c->capacity, sizeof(id));
    }
    p->items[p->count++] = id;
    return --c->left > 0;
}

enum ls_rc ls_pieces_gather(struct ls_bucket *b, int timeline, const struct ls_piece_search *search,
                            struct ls_pieces *p, struct ls_error *err)
{
    struct collection c = {.pieces = p,
                           .left = search->most > 0 ? search->most : SIZE_MAX,
                           .to_index = search->to_index > 0 ? search->to_index : UINT64_MAX};
    LS_AUTO char *folder =
        search->chapters ? ls_ctl_format(CHAPTERS "%d/", timeline) : ls_piece_folder(timeline);
    LS_AUTO char *after =
        search->from_index > 0 ? ls_piece_bound(timeline, search->from_index) : NULL;

    return ls_bucket_list(b, folder, after, collect, &c, err);
}

void ls_pieces_free(struct ls_pieces *p)
{
    free(p->items);
    *p = (struct ls_pieces){};
}

enum ls_rc ls_pieces_find_last(struct ls_bucket *b, int timeline, uint64_t from_index,
                               struct ls_piece_id *out, struct ls_error *err)
{
    struct ls_piece_id start = {.end_index = from_index};
    LS_AUTO_BY(ls_pieces_free) struct ls_pieces p = {};

    LS_TRY(from_index == 0 ? ls_chapters_find_last(b, timeline, &start, err) : LS_OK);
    struct ls_piece_search search = {.from_index = start.end_index};
    LS_TRY(ls_pieces_gather(b, timeline, &search, &p, err));
    if (p.count == 0 && search.from_index > from_index) {
        LS_TRY(ls_pieces_gather(b, timeline, &(struct ls_piece_search){}, &p, err));
    }
    *out = p.count > 0 ? p.items[p.count - 1] : (struct ls_piece_id){};
    return LS_OK;
}

enum ls_rc ls_piece_search(struct ls_bucket *b, int timeline, const struct ls_piece_id *id,
                           const struct ls_log_pos *pos, bool *out, struct ls_error *err)
{
    LS_AUTO char *name = ls_piece_name(timeline, id);
    LS_AUTO_BUF struct ls_ctl_buf piece = {};
    struct ls_piece_reader r;
    struct ls_entry e;
    enum ls_rc rc = ls_bucket_get(b, name, &piece, err);

    if (rc == LS_OK && ls_piece_open(&r, &piece, id)) {
        while (r.pos.index < pos->index && ls_piece_next(&r, &e)) {
        }
        *out = ls_hash128_equal(r.pos.chain, pos->chain);
    }
    return rc == LS_E_CORRUPT || rc == LS_E_NOTFOUND ? LS_OK : rc;
}

enum ls_rc ls_pieces_contain(struct ls_bucket *b, int timeline, const struct ls_log_pos *pos,
                             bool *out, struct ls_error *err)
{
    struct ls_piece_search search = {.from_index = pos->index, .most = CANDIDATES};
    LS_AUTO_BY(ls_pieces_free) struct ls_pieces p = {};
    enum ls_rc rc = ls_pieces_gather(b, timeline, &search, &p, err);

    *out = false;
    for (size_t i = 0; rc == LS_OK && !*out && i < p.count; i++) {
        if (p.items[i].base_index <= pos->index) {
            rc = ls_piece_search(b, timeline, &p.items[i], pos, out, err);
        }
    }
    return rc;
}

bool ls_piece_follows(const struct ls_piece_id *earlier, const struct ls_piece_id *later)
{
    return earlier->end_index == later->base_index &&
           ls_hash128_equal(earlier->end_chain, later->base_chain);
}

/* Among the first `count`: the piece that `later` follows, else the farthest that ends before. */
static size_t find_earlier(const struct ls_piece_id *items, size_t count,
                           const struct ls_piece_id *later)
{
    while (count > 0 && items[count - 1].end_index >= later->base_index &&
           !ls_piece_follows(&items[count - 1], later)) {
        count--;
    }
    return count;
}

void ls_pieces_choose(struct ls_pieces *p)
{
    struct ls_piece_id *items = p->items;
    size_t first = p->count;

    for (size_t left = first; left > 0; left = find_earlier(items, left - 1, &items[first])) {
        items[--first] = items[left - 1];
    }
    p->count -= first;
    if (first > 0) {
        memmove(items, items + first, p->count * sizeof(*items));
    }
}

enum ls_rc ls_pieces_list(struct ls_bucket *b, int timeline, struct ls_pieces *out,
                          struct ls_error *err)
{
    *out = (struct ls_pieces){};
    enum ls_rc rc = ls_pieces_gather(b, timeline, &(struct ls_piece_search){}, out, err);

    ls_pieces_choose(out);
    return rc;
}

size_t ls_pieces_find(const struct ls_pieces *p, uint64_t index)
{
    for (size_t i = p->count; i-- > 0;) {
        if (p->items[i].base_index <= index) {
            return index <= p->items[i].end_index ? i : p->count;
        }
    }
    return p->count;
}

size_t ls_pieces_rewind(const struct ls_pieces *p, size_t from, int64_t seqno)
{
    while (from > 0 && p->items[from].base_seqno >= seqno &&
           ls_piece_follows(&p->items[from - 1], &p->items[from])) {
        from--;
    }
    return from;
}
