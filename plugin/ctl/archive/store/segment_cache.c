/* See segment_cache.h. */
#include "plugin/ctl/archive/store/segment_cache.h"

#include "gcomm/log/copy.h"
#include "plugin/ctl/os/folder.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/file.h"
#include "wsrep/os/tree.h"

#include <stdlib.h>
#include <string.h>

#define DISK_SHARE 4 /* the database grows while the log is applied */

static char *path_of(const char *dir, uint64_t number)
{
    LS_AUTO char *copy = ls_ctl_format("%s", dir);
    LS_AUTO char *path = ls_log_files_path(
        &(struct ls_log_files){.dir = copy, .suffix = LS_LOG_COPY_SUFFIX}, number);

    return ls_ctl_format("%s", path != NULL ? path : "");
}

enum ls_rc ls_segment_cache_begin(struct ls_segment_cache *c, const char *dir,
                                  uint64_t database_bytes, struct ls_error *err)
{
    uint64_t free_bytes = 0;

    ls_segment_cache_clear(c);
    LS_TRY(ls_file_free_bytes(dir, &free_bytes, err));
    c->dir = ls_ctl_format("%s", dir);
    c->budget = free_bytes > database_bytes ? (free_bytes - database_bytes) / DISK_SHARE : 0;
    return LS_OK;
}

void ls_segment_cache_clear(struct ls_segment_cache *c)
{
    for (size_t i = 0; i < c->count; i++) {
        ls_pieces_free(&c->segments[i]);
    }
    free(c->segments);
    free(c->dir);
    *c = (struct ls_segment_cache){};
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

/* A segment begins only where a piece does. */
enum ls_rc ls_segment_cache_add(struct ls_segment_cache *c, const struct ls_piece_id *id,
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

enum ls_rc ls_segment_cache_supply(struct ls_segment_cache *c, uint64_t number,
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
