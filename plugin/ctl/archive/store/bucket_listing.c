/* See bucket_listing.h. */
#include "plugin/ctl/archive/store/bucket_listing.h"

#include "plugin/ctl/archive/bucket/driver.h"
#include "plugin/ctl/archive/store/catalog.h"
#include "plugin/ctl/archive/store/piece_index.h"
#include "plugin/ctl/archive/store/retention.h"
#include "plugin/ctl/cli/moment.h"
#include "wsrep/base/alloc.h"

#include <stdlib.h>
#include <string.h>

enum ls_rc ls_bucket_listing_open(struct ls_bucket_listing *s, struct ls_bucket *b,
                                  const struct ls_backups *backups, bool thorough,
                                  struct ls_error *err)
{
    *s = (struct ls_bucket_listing){.bucket = b, .backups = backups};
    enum ls_rc rc = ls_bucket_get_json(b, "log/state", &s->state, err) == LS_E_IO
                        ? LS_E_IO
                        : ls_pieces_newest_timeline(b, &s->newest, err);

    s->timelines = ls_alloc((size_t)(s->newest + 1) * sizeof(*s->timelines));
    for (int t = 1; rc == LS_OK && t <= s->newest; t++) {
        rc = (thorough ? ls_pieces_list : ls_chapters_outline)(b, t, &s->timelines[t], err);
    }
    s->first_surveyed = thorough ? 0 : ls_layers_first_cheap(backups);
    return rc;
}

void ls_bucket_listing_close(struct ls_bucket_listing *s)
{
    for (int t = 1; t <= s->newest; t++) {
        free(s->timelines[t].items);
    }
    free(s->timelines);
    json_decref(s->state);
    json_decref(s->survey);
}

static json_t *reach_from(const struct ls_bucket_listing *s, int timeline, size_t piece,
                          const struct ls_backup *b)
{
    const struct ls_pieces *p = &s->timelines[timeline];

    while (piece + 1 < p->count && ls_piece_follows(&p->items[piece], &p->items[piece + 1])) {
        piece++;
    }
    const struct ls_piece_id *last = &p->items[piece];
    bool broken =
        piece + 1 < p->count || (ls_ctl_json_number(s->state, "timeline", 0) == timeline &&
                                 ls_ctl_json_number(s->state, "seqno", 0) > last->end_seqno);
    return json_pack(
        "{s:i, s:I, s:s, s:b, s:b}", "timeline", timeline, "seqno", (json_int_t)last->end_seqno,
        "time",
        ls_moment_text(last->written_s > b->finished_s ? last->written_s : b->finished_s).text,
        "segment_missing", broken, "damaged", false);
}

enum ls_rc ls_bucket_listing_reaches(const struct ls_bucket_listing *s, const struct ls_backup *b,
                                     json_t *reaches, struct ls_error *err)
{
    for (int t = 1; t <= s->newest; t++) {
        size_t piece = ls_pieces_find(&s->timelines[t], b->pos.index);
        bool contains = false;

        LS_TRY(ls_chapters_contain(s->bucket, t, &s->timelines[t], &b->pos, &contains, err));
        if (contains) {
            json_array_append_new(reaches, reach_from(s, t, piece, b));
        }
    }
    return LS_OK;
}

static bool is_layer_of(const struct ls_backup *below, const struct ls_backup *b)
{
    size_t own = ls_catalog_layers(below) - 1;

    return json_equal(ls_catalog_layer(below, own), ls_catalog_layer(b, own));
}

bool ls_bucket_listing_is_checked(const struct ls_bucket_listing *s, const struct ls_backup *b)
{
    return b >= s->backups->items + s->first_surveyed;
}

enum ls_rc ls_bucket_listing_check(struct ls_bucket_listing *s, const struct ls_backup *b,
                                   struct ls_error *err)
{
    const struct ls_backup *first = s->backups->items + s->first_surveyed;

    if (!ls_bucket_listing_is_checked(s, b)) {
        return LS_OK;
    }
    if (s->survey == NULL) {
        LS_TRY(ls_layers_survey(first, s->backups->count - s->first_surveyed, &s->survey, err));
    }
    LS_TRY(ls_layers_check(s->survey, b, err));
    for (size_t i = (size_t)(b - first) + 1; i-- > 0;) {
        if (first[i].record != NULL && is_layer_of(&first[i], b)) {
            LS_TRY(ls_layers_check_sum(s->survey, &first[i], err));
        }
    }
    return LS_OK;
}

/* ---- prune ---- */

uint64_t ls_bucket_listing_spare_log(const struct ls_bucket_listing *s, size_t first_kept)
{
    uint64_t bytes = 0;

    for (int t = 1; t <= s->newest; t++) {
        for (size_t i =
                 ls_prune_first_piece(s->backups, first_kept, &s->timelines[t], t == s->newest);
             i-- > 0;) {
            bytes += s->timelines[t].items[i].stored;
        }
    }
    return bytes;
}

static enum ls_rc prune_timeline(const struct ls_bucket_listing *s, int timeline, size_t first,
                                 struct ls_error *err)
{
    const struct ls_pieces *p = &s->timelines[timeline];
    LS_AUTO char *folder = ls_piece_folder(timeline);
    LS_AUTO char *last =
        first < p->count ? ls_piece_bound(timeline, p->items[first].base_index + 1) : NULL;
    enum ls_rc rc = first > 0 ? ls_pool_delete_all(s->bucket, folder, last, err) : LS_OK;
    struct ls_pieces kept = {first < p->count ? p->items + first : NULL, p->count - first};

    return rc != LS_OK ? rc : ls_chapters_audit(s->bucket, timeline, &kept, err);
}

static bool note_folder(void *ctx, const char *name, uint64_t size)
{
    struct ls_listing *folders = ctx;
    const char *start = name + strlen(LS_CATALOG_DATA);
    char *folder = ls_ctl_format("%.*s", (int)strcspn(start, "/"), start);

    if (ls_backup_name_time(folder) >= 0 &&
        (folders->count == 0 || strcmp(folders->items[folders->count - 1].name, folder) != 0)) {
        ls_listing_add(folders, folder, 0);
    } else {
        free(folder);
    }
    return true;
}

enum ls_rc ls_bucket_listing_unfinished(const struct ls_bucket_listing *s, size_t first_kept,
                                        json_t *names, struct ls_error *err)
{
    LS_AUTO_BY(ls_listing_free) struct ls_listing folders = {};

    LS_TRY(ls_bucket_list(s->bucket, LS_CATALOG_DATA, NULL, note_folder, &folders, err));
    for (size_t i = 0; i < folders.count; i++) {
        const char *folder = folders.items[i].name;

        if (ls_prune_removes_folder(s->backups, first_kept, folder) &&
            !ls_backups_use_folder(s->backups, 0, folder)) {
            json_array_append_new(names, json_stringn(folder, LS_BACKUP_NAME_BYTES));
        }
    }
    return LS_OK;
}

/* Records go first, and the newest of them first, so that every record that is left has its layers.
 */
enum ls_rc ls_bucket_listing_prune(const struct ls_bucket_listing *s, size_t first_kept,
                                   struct ls_error *err)
{
    LS_AUTO_BY(ls_listing_free) struct ls_listing folders = {};
    enum ls_rc rc = ls_bucket_list(s->bucket, LS_CATALOG_DATA, NULL, note_folder, &folders, err);

    for (size_t i = first_kept; rc == LS_OK && i-- > 0;) {
        LS_AUTO char *name = ls_ctl_format("backups/%s", s->backups->items[i].name);

        rc = ls_bucket_delete(s->bucket, name, err);
    }
    for (size_t i = 0; rc == LS_OK && i < folders.count; i++) {
        LS_AUTO char *folder = ls_ctl_format(LS_CATALOG_DATA "%s/", folders.items[i].name);

        if (ls_prune_removes_folder(s->backups, first_kept, folders.items[i].name)) {
            rc = ls_pool_delete_all(s->bucket, folder, NULL, err);
        }
    }
    for (int t = 1; rc == LS_OK && t <= s->newest; t++) {
        rc = prune_timeline(
            s, t, ls_prune_first_piece(s->backups, first_kept, &s->timelines[t], t == s->newest),
            err);
    }
    ls_bucket_warn_of_versions(s->bucket);
    return rc;
}
