/* See mirror.h. */
#include "plugin/ctl/archive/store/mirror.h"

#include "gcomm/log/copy.h"
#include "plugin/ctl/archive/store/piece_index.h"
#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/host/disk_space.h"
#include "plugin/ctl/os/folder.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/file.h"
#include "wsrep/os/tree.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define MARGIN_PIECES 32
constexpr size_t PIECE_WORTH_BYTES = 256 << 10;
constexpr int CLOCK_SKEW_S = 60;

/* ---- the cache of segments ---- */

/* Lets a mirror have more log than its disk. Beyond a budget, a finished segment is made hollow:
 * only its header stays, and its pieces are fetched again when a reader comes to it. */

#define DISK_SHARE 4 /* the database grows while the log is applied */

static char *path_of(const char *dir, uint64_t number)
{
    LS_AUTO char *copy = ls_ctl_format("%s", dir);
    LS_AUTO char *path = ls_log_files_path(
        &(struct ls_log_files){.dir = copy, .suffix = LS_LOG_COPY_SUFFIX}, number);

    return ls_ctl_format("%s", path != NULL ? path : "");
}

static void segment_cache_clear(struct ls_segment_cache *c)
{
    for (size_t i = 0; i < c->count; i++) {
        ls_pieces_free(&c->segments[i]);
    }
    free(c->segments);
    free(c->dir);
    *c = (struct ls_segment_cache){};
}

/* For an empty directory, on whose disk a database of that size may be made too. */
static enum ls_rc segment_cache_begin(struct ls_segment_cache *c, const char *dir,
                                      uint64_t database_bytes, struct ls_error *err)
{
    uint64_t free_bytes = 0;

    segment_cache_clear(c);
    LS_TRY(ls_file_free_bytes(dir, &free_bytes, err));
    c->dir = ls_ctl_format("%s", dir);
    c->budget = free_bytes > database_bytes ? (free_bytes - database_bytes) / DISK_SHARE : 0;
    return LS_OK;
}

static enum ls_rc finish_last(struct ls_segment_cache *c, struct ls_error *err)
{
    LS_AUTO char *path = path_of(c->dir, c->count);
    uint64_t bytes = 0;
    int fd;

    LS_TRY(ls_file_open(path, LS_FILE_READ, &fd, err));
    enum ls_rc rc = ls_file_size(fd, &bytes, path, err);
    ls_file_close(fd);
    LS_TRY(rc);
    if (bytes > c->budget) {
        return ls_log_copy_header(path, path, err);
    }
    c->budget -= bytes;
    ls_pieces_free(&c->segments[c->count - 1]);
    return LS_OK;
}

/* This piece was just appended. A segment begins only where a piece does. */
static enum ls_rc segment_cache_add(struct ls_segment_cache *c, const struct ls_piece_id *id,
                                    struct ls_error *err)
{
    if (c->dir == NULL) {
        return LS_OK;
    }
    LS_AUTO char *next = path_of(c->dir, c->count + 1);
    if (c->count == 0 || ls_file_exists(next)) {
        LS_TRY(c->count > 0 ? finish_last(c, err) : LS_OK);
        c->segments = ls_resize_array(c->segments, c->count + 1, sizeof(*c->segments));
        c->segments[c->count++] = (struct ls_pieces){};
    }
    struct ls_pieces *last = &c->segments[c->count - 1];
    last->items = ls_resize_array(last->items, last->count + 1, sizeof(*id));
    last->items[last->count++] = *id;
    return LS_OK;
}

/* Only the last segment of a directory can be appended to. Under the same header, each entry gets
 * its former place. */
static enum ls_rc refill(const struct ls_segment_cache *c, uint64_t number, ls_segment_fill *fill,
                         void *ctx, struct ls_error *err)
{
    LS_AUTO char *aside = ls_ctl_format("%s/refill", c->dir);
    LS_AUTO char *path = path_of(c->dir, number), *whole = path_of(aside, number);

    LS_TRY(ls_tree_make_dir(aside, LS_TREE_PRIVATE, err));
    enum ls_rc rc = ls_log_copy_header(path, whole, err);
    rc = rc != LS_OK ? rc : fill(ctx, aside, &c->segments[number - 1], err);
    rc = rc != LS_OK ? rc : ls_file_rename(whole, path, err);
    (void)ls_folder_remove(aside, false, NULL);
    return rc;
}

/* Makes the segment whole, if it exists. */
static enum ls_rc segment_cache_supply(struct ls_segment_cache *c, uint64_t number,
                                       ls_segment_fill *fill, void *ctx, struct ls_error *err)
{
    size_t place = 0;

    if (number == 0 || number >= c->count || c->segments[number - 1].count == 0) {
        return LS_OK;
    }
    while (place + 1 < LS_SEGMENTS_REFILLED && c->refilled[place] != number) {
        place++;
    }
    const uint64_t former = c->refilled[place];
    if (former != number) {
        LS_AUTO char *path = path_of(c->dir, former);

        c->refilled[place] = 0;
        LS_TRY(former != 0 ? ls_log_copy_header(path, path, err) : LS_OK);
        LS_TRY(refill(c, number, fill, ctx, err));
    }
    memmove(c->refilled + 1, c->refilled, place * sizeof(c->refilled[0]));
    c->refilled[0] = number;
    return LS_OK;
}

/* ---- the mirror ---- */

struct ls_mirror *ls_mirror_create(struct ls_bucket *b, char *dir)
{
    struct ls_mirror *m = ls_alloc(sizeof(*m));

    *m = (struct ls_mirror){.bucket = b, .dir = dir, .margin = MARGIN_PIECES};
    return m;
}

void ls_mirror_destroy(struct ls_mirror *m)
{
    struct ls_error why;

    if (m == NULL) {
        return;
    }
    if (m->dir != NULL && ls_folder_remove(m->dir, false, &why) != LS_OK) {
        ls_ctl_warn("The temporary copy of the log stays: %s", why.text);
    }
    ls_bucket_close(m->bucket);
    segment_cache_clear(&m->cache);
    free(m->pieces.items);
    free(m->dir);
    free(m);
}

/* Frees the path. */
static enum ls_rc make_folder(char *path, struct ls_error *err)
{
    enum ls_rc rc = ls_tree_make_dir(path, LS_TREE_PRIVATE, err);

    free(path);
    return rc == LS_E_EXISTS ? LS_OK : rc;
}

/* The report is read first, so that no listing can end before it. */
enum ls_rc ls_mirror_refresh(struct ls_mirror *m, struct ls_error *err)
{
    json_auto_t *state = NULL;
    enum ls_rc rc = ls_bucket_get_json(m->bucket, "log/state", &state, err);
    int newest = 0;

    if (rc == LS_E_CORRUPT) {
        ls_ctl_warn("It is unknown how far the log was archived: %s", err->text);
    }
    ls_pieces_free(&m->pieces);
    LS_TRY(rc == LS_E_NOTFOUND || rc == LS_E_CORRUPT ? LS_OK : rc);
    LS_TRY(make_folder(ls_ctl_format("%s/log", m->dir), err));
    LS_TRY(state != NULL ? ls_store_write_json(m->dir, "log/state.json", state, err) : LS_OK);
    LS_TRY(ls_pieces_newest_timeline(m->bucket, &newest, err));
    return newest != 0 ? make_folder(ls_timeline_dir(m->dir, newest), err) : LS_OK;
}

/* ---- pieces into segments ---- */

static enum ls_rc read_inline(void *ctx, void *out, size_t size, struct ls_error *err)
{
    ls_get_bytes(ctx, out, size);
    return LS_OK;
}

static enum ls_rc read_large(void *ctx, void *out, size_t size, struct ls_error *err)
{
    struct ls_parts_reader *r = ctx;
    size_t got = 0;

    LS_TRY(ls_parts_read(r, out, size, &got, err));
    return got < size ? ls_error_set(err, LS_E_CORRUPT, "%s is cut short", r->stem) : LS_OK;
}

static enum ls_rc copy_entry(struct ls_mirror *m, struct ls_log_copy *copy,
                             const struct ls_piece_reader *r, const struct ls_entry *e,
                             struct ls_error *err)
{
    struct ls_log_origin origin = {.segment = &r->segment, .context = r->context};

    if (e->payload != NULL) {
        struct ls_reader payload = ls_reader_init(e->payload, e->size);

        origin.read = read_inline;
        origin.ctx = &payload;
        return ls_log_copy_put(copy, &origin, e, err);
    }
    LS_TRY(ls_disk_check_space(m->dir, e->size, err));
    LS_AUTO char *stem = ls_piece_payload_stem(m->timeline, e);
    LS_AUTO_BY(ls_parts_close)
    struct ls_parts_reader large =
        ls_parts_open(m->bucket, stem, (e->size + LS_PART_BYTES - 1) / LS_PART_BYTES);
    origin.read = read_large;
    origin.ctx = &large;
    /* A failure must not take the earlier entries along. */
    LS_TRY(ls_log_copy_commit(copy, err));
    return ls_log_copy_put(copy, &origin, e, err);
}

/* *intact: the copy can still be committed. */
static enum ls_rc copy_piece(struct ls_mirror *m, struct ls_log_copy *copy,
                             const struct ls_piece_id *id, const struct ls_ctl_buf *piece,
                             bool *intact, struct ls_error *err)
{
    enum ls_rc rc = ls_disk_check_space(m->dir, piece->size, err);
    struct ls_piece_reader r;
    struct ls_entry e;

    if (rc == LS_OK && !ls_piece_open(&r, piece, id)) {
        LS_AUTO char *name = ls_piece_name(m->timeline, id);

        rc = ls_error_set(err, LS_E_CORRUPT, "%s/%s is corrupt, or of a newer release",
                          ls_bucket_url(m->bucket), name);
    }
    if (rc == LS_OK && !r.begins_segment && m->last.end_index != 0) {
        r.segment.base.index = UINT64_MAX; /* so that the copy's segment goes on */
    }
    while (rc == LS_OK && ls_piece_next(&r, &e)) {
        rc = copy_entry(m, copy, &r, &e, err);
        *intact = rc == LS_OK;
    }
    return rc;
}

/* The next one in order. It keeps the pool busy with those from *requested up to end. */
static enum ls_rc await_piece(const struct ls_mirror *m, struct ls_pool *pool,
                              const struct ls_piece_id *ids, size_t *requested, size_t end,
                              struct ls_ctl_buf *piece, struct ls_error *err)
{
    while (*requested < end && !ls_pool_is_full(pool)) {
        ls_pool_start(pool, LS_POOL_GET, ls_piece_name(m->timeline, &ids[(*requested)++]), NULL);
    }
    LS_TRY(ls_check_interrupt(err));
    return ls_pool_finish(pool, piece, err);
}

static enum ls_rc copy_pieces(struct ls_mirror *m, const char *dir, size_t from, size_t end,
                              struct ls_error *err)
{
    const struct ls_piece_id *ids = m->pieces.items;
    struct ls_pool *pool = ls_pool_create(m->bucket);
    struct ls_log_copy *copy = NULL;
    LS_AUTO_BUF struct ls_ctl_buf piece = {};
    enum ls_rc rc = ls_log_copy_open(dir, ls_bucket_key_file(m->bucket), &copy, err);
    bool intact = rc == LS_OK;

    for (size_t i = from, requested = from; rc == LS_OK && i < end; i++) {
        rc = await_piece(m, pool, ids, &requested, end, &piece, err);
        rc = rc != LS_OK ? rc : copy_piece(m, copy, &ids[i], &piece, &intact, err);
        rc = rc != LS_OK ? rc : segment_cache_add(&m->cache, &ids[i], err);
        m->last = rc == LS_OK ? ids[i] : m->last;
        ls_ctl_progress((int64_t)(i - from), (int64_t)(end - from), "objects", "Fetching the log");
    }
    ls_ctl_progress_end();
    if (rc == LS_E_CORRUPT || rc == LS_E_NOTFOUND) {
        (void)ls_error_set(
            &m->shortfall, LS_E_CORRUPT, "the archived log is damaged after seqno %" PRId64 ": %s",
            m->last.end_index != 0 ? m->last.end_seqno : ids[from].base_seqno, err->text);
        rc = LS_OK;
    }
    rc = rc != LS_OK || !intact ? rc : ls_log_copy_commit(copy, err);
    ls_log_copy_close(copy);
    ls_pool_destroy(pool);
    return rc;
}

static enum ls_rc report_full_disk(const struct ls_mirror *m, struct ls_error *err)
{
    return ls_error_set(err, LS_E_NOSPC,
                        "the disk of %s is too small for the archived log. Name another with "
                        "--scratch or TMPDIR",
                        m->dir);
}

static enum ls_rc fill_segment(void *ctx, const char *dir, const struct ls_pieces *pieces,
                               struct ls_error *err)
{
    struct ls_mirror *m = ctx;
    struct ls_pool *pool = ls_pool_create(m->bucket);
    struct ls_log_copy *copy = NULL;
    LS_AUTO_BUF struct ls_ctl_buf piece = {};
    enum ls_rc rc = ls_log_copy_open(dir, ls_bucket_key_file(m->bucket), &copy, err);
    bool intact;

    for (size_t i = 0, requested = 0; rc == LS_OK && i < pieces->count; i++) {
        rc = await_piece(m, pool, pieces->items, &requested, pieces->count, &piece, err);
        rc = rc != LS_OK ? rc : copy_piece(m, copy, &pieces->items[i], &piece, &intact, err);
    }
    rc = rc != LS_OK ? rc : ls_log_copy_commit(copy, err);
    ls_log_copy_close(copy);
    ls_pool_destroy(pool);
    return rc;
}

/* No error may pass for the end of the log. */
enum ls_rc ls_mirror_supply(void *mirror, uint64_t number, struct ls_error *err)
{
    struct ls_mirror *m = mirror;
    enum ls_rc rc = segment_cache_supply(&m->cache, number, fill_segment, m, err);

    if (rc == LS_OK || rc == LS_E_INTERRUPTED) {
        return rc;
    }
    return rc == LS_E_NOSPC ? report_full_disk(m, err)
                            : ls_error_wrap(err, LS_E_IO, "cannot fetch the archived log again");
}

/* ---- which pieces ---- */

/* It may be a chapter, which then has the first piece. */
static size_t find_first(const struct ls_pieces *p, const struct ls_mirror_wish *wish)
{
    size_t first = 0;

    if (wish->backup != NULL) {
        first = ls_pieces_find(p, wish->backup->pos.index);
        return first < p->count ? ls_pieces_rewind(p, first, ls_backup_log_start(wish->backup))
                                : first;
    }
    while (first + 1 < p->count &&
           (p->items[first].end_seqno < wish->first_seqno ||
            (int64_t)p->items[first].written_s + CLOCK_SKEW_S < wish->since_s)) {
        first++;
    }
    for (size_t margin = 0; margin < MARGIN_PIECES && first > 0 && p->items[first].pieces == 0 &&
                            ls_piece_follows(&p->items[first - 1], &p->items[first]);
         margin++) {
        first--;
    }
    return first;
}

static bool is_chapter(const struct ls_mirror *m, size_t item)
{
    return item < m->pieces.count && m->pieces.items[item].pieces > 0;
}

/* Sets m->shortfall. It ends early at a chapter. */
static size_t find_end(struct ls_mirror *m, size_t first, const struct ls_mirror_wish *wish)
{
    const struct ls_piece_id *ids = m->pieces.items;
    size_t end = first + 1, margin = 0;

    m->shortfall = (struct ls_error){};
    for (; end < m->pieces.count && !is_chapter(m, end); end++) {
        if (!ls_piece_follows(&ids[end - 1], &ids[end])) {
            (void)ls_error_set(
                &m->shortfall, LS_E_CORRUPT,
                "the archived log is damaged: %s/log/%d lacks what follows seqno %" PRId64
                ", up to %" PRId64,
                ls_bucket_url(m->bucket), m->timeline, ids[end - 1].end_seqno, ids[end].base_seqno);
            break;
        }
        if (ids[end].base_seqno >= wish->last_seqno ||
            (int64_t)ids[end].written_s - CLOCK_SKEW_S > wish->until_s) {
            margin += 1 + ids[end].stored / PIECE_WORTH_BYTES;
        }
        if (margin > m->margin) {
            (void)ls_error_set(&m->shortfall, LS_E_BUSY,
                               "the log was fetched only up to seqno %" PRId64,
                               ids[end].base_seqno);
            break;
        }
    }
    return end;
}

/* Opens the chapters that it meets. */
static enum ls_rc find_range(struct ls_mirror *m, const struct ls_mirror_wish *wish, size_t *first,
                             size_t *end, struct ls_error *err)
{
    for (;;) {
        if ((*first = find_first(&m->pieces, wish)) >= m->pieces.count) {
            return ls_error_set(err, LS_E_NOTFOUND, "timeline %d of %s has no log from there",
                                m->timeline, ls_bucket_url(m->bucket));
        }
        *end = is_chapter(m, *first) ? *first : find_end(m, *first, wish);
        if (!is_chapter(m, *end)) {
            return LS_OK;
        }
        LS_TRY(ls_chapters_open(m->bucket, m->timeline, &m->pieces, *end, err));
    }
}

static enum ls_rc empty_directory(struct ls_mirror *m, struct ls_error *err)
{
    LS_AUTO char *dir = ls_timeline_dir(m->dir, m->timeline);
    enum ls_rc rc = m->first.end_index != 0 ? ls_folder_remove(dir, true, err) : LS_OK;

    segment_cache_clear(&m->cache);
    m->first = m->last = (struct ls_piece_id){};
    return rc;
}

/* The piece after those that the directory has from `first` on; `first` if it has others. */
static size_t find_next(const struct ls_mirror *m, size_t first)
{
    const struct ls_piece_id *ids = m->pieces.items;

    if (m->last.end_index == 0 || !ls_hash128_equal(ids[first].base_chain, m->first.base_chain)) {
        return first;
    }
    for (size_t i = first; i < m->pieces.count; i++) {
        if (ls_hash128_equal(ids[i].end_chain, m->last.end_chain)) {
            return i + 1;
        }
    }
    return first;
}

bool ls_mirror_widen(struct ls_mirror *m)
{
    bool cut = m != NULL && m->shortfall.code == LS_E_BUSY;

    if (cut) {
        m->margin *= MARGIN_PIECES;
    }
    return cut;
}

bool ls_mirror_is_narrow(const struct ls_mirror *m)
{
    return m != NULL && m->shortfall.code == LS_E_BUSY && m->margin == MARGIN_PIECES;
}

enum ls_rc ls_mirror_fetch(struct ls_mirror *m, int timeline, const struct ls_mirror_wish *wish,
                           struct ls_error *err)
{
    enum ls_rc rc = LS_OK;
    size_t first = 0, end = 0;

    if (timeline != m->timeline) {
        rc = empty_directory(m, err);
        ls_pieces_free(&m->pieces);
        m->timeline = timeline;
    }
    if (rc == LS_OK && m->pieces.items == NULL &&
        (rc = ls_chapters_outline(m->bucket, timeline, &m->pieces, err)) != LS_OK) {
        ls_pieces_free(&m->pieces);
    }
    LS_TRY(rc);
    LS_TRY(find_range(m, wish, &first, &end, err));
    size_t next = find_next(m, first);
    LS_AUTO char *dir = ls_timeline_dir(m->dir, timeline);
    rc = next == first ? empty_directory(m, err) : LS_OK;
    m->first = m->pieces.items[first];
    rc = rc != LS_OK ? rc : make_folder(ls_timeline_dir(m->dir, timeline), err);
    if (rc == LS_OK && next == first && wish->backup != NULL) {
        rc = segment_cache_begin(
            &m->cache, dir, (uint64_t)ls_ctl_json_number(wish->backup->record, "bytes", 0), err);
    }
    rc = rc != LS_OK || next >= end ? rc : copy_pieces(m, dir, next, end, err);
    if (rc == LS_E_NOSPC) {
        return report_full_disk(m, err);
    }
    return rc == LS_OK && m->last.end_index == 0
               ? ls_error_set(err, LS_E_CORRUPT, "%s", m->shortfall.text)
               : rc;
}
