/* See parts.h. */
#include "plugin/ctl/archive/bucket/parts.h"

#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/host/disk_space.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/file.h"
#include "wsrep/os/scratch.h"
#include "wsrep/service/service.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t ASK_US = 20'000;
#define SPILL "the temporary file of the upload"

char *ls_parts_name(const char *stem, uint64_t number)
{
    return ls_ctl_format("%s.%08" PRIu64, stem, number);
}

/* ---- writing ---- */

static enum ls_rc spill(struct ls_parts_writer *w, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    if (w->spill_dir == NULL) {
        w->spill = -1;
        rc = ls_service_temp_dir(&w->spill_dir, err);
        rc = rc != LS_OK ? rc : ls_scratch_open(w->spill_dir, &w->spill, err);
    }
    rc = rc != LS_OK ? rc : ls_disk_check_space(w->spill_dir, w->part.size, err);
    rc = rc != LS_OK ? rc
                     : ls_file_write_at(w->spill, w->part.text, w->part.size,
                                        w->spilled_count * LS_PART_BYTES, SPILL, err);
    if (rc != LS_OK) {
        return ls_error_wrap(err, rc, "the store is too slow, and TMPDIR cannot buffer the upload");
    }
    w->spilled = ls_resize_array(w->spilled, w->spilled_count + 1, sizeof(*w->spilled));
    w->spilled[w->spilled_count++] = w->parts++;
    w->part.size = 0;
    return LS_OK;
}

/* The order of uploads is free. The last in the file goes first, so that its place is used again.
 */
static enum ls_rc send_spilled(struct ls_parts_writer *w, struct ls_error *err)
{
    LS_AUTO_BUF struct ls_ctl_buf part = {.text = ls_alloc(LS_PART_BYTES + 1),
                                          .capacity = LS_PART_BYTES + 1};
    size_t last = --w->spilled_count;

    LS_TRY(ls_file_read_at(w->spill, part.text, LS_PART_BYTES, last * LS_PART_BYTES, &part.size,
                           SPILL, err));
    if (part.size < LS_PART_BYTES) {
        return ls_error_set(err, LS_E_IO, SPILL " was cut short");
    }
    ls_pool_start(w->pool, LS_POOL_PUT, ls_parts_name(w->stem, w->spilled[last]), &part);
    return LS_OK;
}

/* Sends the spilled parts first, and then the one at hand unless it is empty. */
static enum ls_rc send_part(struct ls_parts_writer *w, struct ls_error *err)
{
    while (w->part.size > 0 || w->spilled_count > 0) {
        bool full = ls_pool_is_full(w->pool);
        bool ended = full && (w->must_not_wait == NULL || ls_pool_await(w->pool, 0));

        if (ended) {
            LS_TRY(ls_pool_finish(w->pool, NULL, err));
        } else if (!full && w->spilled_count > 0) {
            LS_TRY(send_spilled(w, err));
        } else if (!full) {
            ls_pool_start(w->pool, LS_POOL_PUT, ls_parts_name(w->stem, w->parts++), &w->part);
        } else if (w->must_not_wait(w->ctx)) {
            return spill(w, err);
        } else {
            (void)ls_pool_await(w->pool, ASK_US);
        }
    }
    return LS_OK;
}

enum ls_rc ls_parts_write(struct ls_parts_writer *w, const void *data, size_t size,
                          struct ls_error *err)
{
    for (size_t done = 0; done < size;) {
        size_t room = LS_PART_BYTES - w->part.size;
        size_t piece = size - done < room ? size - done : room;

        ls_ctl_buf_bytes(&w->part, (const char *)data + done, piece);
        done += piece;
        LS_TRY(piece == room ? send_part(w, err) : LS_OK);
    }
    return LS_OK;
}

enum ls_rc ls_parts_finish(struct ls_parts_writer *w, struct ls_error *err)
{
    w->must_not_wait = NULL;
    return send_part(w, err);
}

void ls_parts_writer_free(struct ls_parts_writer *w)
{
    if (w->spill_dir != NULL) {
        ls_file_close(w->spill);
        ls_service_remove_dir(w->spill_dir);
        free(w->spill_dir);
    }
    free(w->spilled);
    ls_ctl_buf_free(&w->part);
}

/* ---- reading ---- */

struct ls_parts_reader ls_parts_open(const struct ls_bucket *b, const char *stem, uint64_t parts)
{
    return (struct ls_parts_reader){
        .pool = ls_pool_create(b), .stem = ls_ctl_format("%s", stem), .parts = parts};
}

static void read_ahead(struct ls_parts_reader *r)
{
    while (r->requested < r->parts && !ls_pool_is_full(r->pool)) {
        ls_pool_start(r->pool, LS_POOL_GET, ls_parts_name(r->stem, r->requested++), NULL);
    }
}

enum ls_rc ls_parts_read(struct ls_parts_reader *r, void *out, size_t size, size_t *got,
                         struct ls_error *err)
{
    for (*got = 0; *got < size;) {
        size_t left = r->part.size - r->at, piece = size - *got < left ? size - *got : left;

        if (piece > 0) {
            memcpy((char *)out + *got, r->part.text + r->at, piece);
            r->at += piece;
            *got += piece;
            continue;
        }
        read_ahead(r);
        if (ls_pool_in_flight(r->pool) == 0) {
            break;
        }
        r->at = 0;
        enum ls_rc rc = ls_pool_finish(r->pool, &r->part, err);
        if (rc != LS_OK) {
            return err->code = rc == LS_E_NOTFOUND ? LS_E_CORRUPT : rc;
        }
        read_ahead(r);
    }
    return LS_OK;
}

void ls_parts_close(struct ls_parts_reader *r)
{
    ls_pool_destroy(r->pool);
    ls_ctl_buf_free(&r->part);
    free(r->stem);
}
