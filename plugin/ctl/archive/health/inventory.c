/* See inventory.h. */
#include "plugin/ctl/archive/health/inventory.h"

#include "plugin/ctl/archive/history/source.h"
#include "plugin/ctl/archive/rebuild/mariabackup.h"
#include "plugin/ctl/archive/store/bucket_listing.h"
#include "plugin/ctl/archive/store/catalog.h"
#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"
#include "wsrep/base/alloc.h"

#include <stdlib.h>

/* A damaged place must not hide the rest of the archive, or keep it from being pruned. */
enum ls_rc ls_inventory_pass_damage(const struct ls_inventory_timeline *t, enum ls_rc rc,
                                    const struct ls_error *err)
{
    if (rc == LS_E_CORRUPT) {
        ls_ctl_warn("Timeline %d is damaged: %s", t->number, err->text);
    }
    return rc == LS_E_CORRUPT ? LS_OK : rc;
}

static enum ls_rc open_timelines(struct ls_inventory *v, struct ls_error *err)
{
    if (v->bucket != NULL) {
        return ls_bucket_listing_open(&v->stock, v->bucket, &v->backups, !v->brief, err);
    }
    LS_AUTO_BY(ls_source_free) struct ls_source source = ls_source_find(NULL);
    int newest = ls_timeline_newest(v->store);
    enum ls_rc rc = LS_OK;

    v->timelines = ls_alloc((size_t)(newest + 1) * sizeof(*v->timelines));
    for (int number = 1; rc == LS_OK && number <= newest; number++) {
        struct ls_inventory_timeline *t = &v->timelines[v->count];
        LS_AUTO char *dir = ls_timeline_dir(v->store, number);

        t->number = number;
        t->reported = ls_timeline_reported_end(v->store, number);
        rc = ls_history_open(&t->history, dir, source.key_file, err);
        if (rc == LS_OK) {
            v->count++;
        } else {
            ls_history_close(&t->history);
            rc = err->code == LS_E_NOTFOUND ? LS_OK : ls_inventory_pass_damage(t, rc, err);
        }
    }
    return rc;
}

enum ls_rc ls_inventory_open(struct ls_inventory *v, struct ls_error *err)
{
    LS_TRY(ls_catalog_need_backups(v->store, v->bucket, &v->backups, err));
    v->newest_is_damaged = ls_backups_warn(&v->backups);
    return open_timelines(v, err);
}

static void close_timelines(struct ls_inventory *v)
{
    for (size_t i = 0; i < v->count; i++) {
        ls_history_close(&v->timelines[i].history);
    }
    free(v->timelines);
    ls_bucket_listing_close(&v->stock);
}

/* Reads from the last of these parts, and further back until it meets a transaction. */
static enum ls_rc read_end(struct ls_inventory_timeline *t, size_t first, size_t parts,
                           struct ls_error *err)
{
    struct ls_history *h = &t->history;
    size_t count = h->files.count, part = parts - 1;
    enum ls_rc rc;

    h->files.count = parts; /* hides those behind a missing one */
    t->end.time_s = 0;
    do {
        rc = ls_history_seek(h, h->files.parts[part].seqno, err);
        while (rc == LS_OK && (rc = ls_history_next(h, err)) == LS_OK) {
            t->end.time_s = h->transaction.time_s;
        }
    } while (rc == LS_E_NOTFOUND && t->end.time_s == 0 && part-- > first);
    h->files.count = count;
    if (rc == LS_E_NOTFOUND && parts == count &&
        ls_timeline_check_end(h, t->reported, err) != LS_OK) {
        rc = err->code;
    }
    t->end.parts = parts;
    t->end.seqno = h->seqno;
    t->end.damaged = rc == LS_E_CORRUPT;
    return rc == LS_E_NOTFOUND ? LS_OK : ls_inventory_pass_damage(t, rc, err);
}

static enum ls_rc add_reach(struct ls_inventory_timeline *t, const struct ls_backup *b,
                            json_t *reaches, struct ls_error *err)
{
    const struct ls_log_files *files = &t->history.files;
    size_t first = ls_log_files_find_index(files, b->pos.index), parts = first + 1;

    while (parts < files->count &&
           files->parts[parts].number == files->parts[parts - 1].number + 1) {
        parts++;
    }
    LS_TRY(t->end.parts != parts || t->end.damaged ? read_end(t, first, parts, err) : LS_OK);
    json_t *reach = json_pack(
        "{s:i, s:I, s:s, s:b, s:b}", "timeline", t->number, "seqno", (json_int_t)t->end.seqno,
        "time", ls_moment_text(t->end.time_s > b->finished_s ? t->end.time_s : b->finished_s).text,
        "segment_missing", parts < files->count, "damaged", t->end.damaged);
    json_array_append_new(reaches, reach);
    return LS_OK;
}

static enum ls_rc describe_one(struct ls_inventory *v, const struct ls_backup *b, json_t *all,
                               struct ls_error *err)
{
    json_auto_t *reaches = json_array();
    enum ls_relation relation;

    LS_TRY(v->bucket != NULL ? ls_bucket_listing_reaches(&v->stock, b, reaches, err) : LS_OK);
    enum ls_rc objects = v->bucket != NULL ? ls_bucket_listing_check(&v->stock, b, err) : LS_OK;
    LS_TRY(objects == LS_E_CORRUPT ? LS_OK : objects);
    if (objects == LS_E_CORRUPT && !v->quiet) {
        ls_ctl_warn("Backup %s cannot be used: %s", b->name, err->text);
    }
    for (size_t i = 0; i < v->count; i++) {
        struct ls_inventory_timeline *t = &v->timelines[i];
        enum ls_rc rc = ls_timeline_relate(&t->history.files, &b->pos, &relation, err);

        LS_TRY(ls_inventory_pass_damage(t, rc, err));
        if (rc == LS_OK && relation == LS_RELATION_CONTAINS) {
            LS_TRY(add_reach(t, b, reaches, err));
        }
    }
    json_t *description = json_pack(
        "{s:o, s:O?, s:O?, s:I, s:s, s:O, s:b, s:b, s:b, s:O?, s:O?}", "name",
        ls_ctl_json_text(b->name), "node", json_object_get(b->record, "node"), "bytes",
        json_object_get(b->record, "bytes"), "seqno", (json_int_t)b->exact_from, "time",
        ls_moment_text(b->finished_s).text, "reaches", reaches, "suspect",
        !v->quiet && ls_omissions_warn(b), "objects_missing", objects != LS_OK, "objects_checked",
        v->bucket != NULL && ls_bucket_listing_is_checked(&v->stock, b), "stored",
        json_object_get(b->record, "stored"), "base", json_object_get(b->record, "base"));
    return json_object_set_new_nocheck(all, b->name, description) == 0
               ? LS_OK
               : ls_error_set(err, LS_E_NOMEM, "no memory for the list of backups");
}

enum ls_rc ls_inventory_describe_all(struct ls_inventory *v, json_t *all, struct ls_error *err)
{
    for (size_t i = 0; i < v->backups.count; i++) {
        if (v->backups.items[i].record != NULL) {
            LS_TRY(describe_one(v, &v->backups.items[i], all, err));
        }
    }
    return LS_OK;
}

enum ls_rc ls_inventory_describe(const struct ls_archive *a, json_t *all, struct ls_error *err)
{
    LS_AUTO_BY(close_timelines)
    struct ls_inventory v = {.store = a->store,
                             .backups = a->backups,
                             .bucket = a->bucket,
                             .brief = true,
                             .quiet = true};

    LS_TRY(a->backups.count > 0 ? open_timelines(&v, err) : LS_OK);
    return ls_inventory_describe_all(&v, all, err);
}

enum ls_ctl_exit ls_inventory_run(struct ls_inventory *v, const char *store,
                                  enum ls_ctl_exit (*command)(struct ls_inventory *v))
{
    enum ls_ctl_exit code =
        ls_bucket_is_url(store) ? ls_catalog_open(store, &v->bucket) : LS_CTL_OK;

    v->store = store;
    code = code != LS_CTL_OK ? code : command(v);
    close_timelines(v);
    ls_bucket_close(v->bucket);
    ls_backups_free(&v->backups);
    return code;
}
