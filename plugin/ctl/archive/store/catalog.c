/* See catalog.h. */
#include "plugin/ctl/archive/store/catalog.h"

#include "plugin/ctl/archive/bucket/driver.h"
#include "plugin/ctl/archive/store/layers.h"
#include "plugin/ctl/cli/output.h"

#include <string.h>

#define RECORDS "backups/"
#define MARK "setup"

enum ls_ctl_exit ls_catalog_open(const char *url, struct ls_bucket **out)
{
    struct ls_error err = {0};

    return ls_bucket_open(url, out, &err) == LS_OK
               ? LS_CTL_OK
               : ls_ctl_fail(LS_CTL_USAGE, "The archive cannot be used: %s", err.text);
}

enum ls_rc ls_catalog_check_secrecy(const struct ls_bucket *b, const char *log_key_file,
                                    struct ls_error *err)
{
    return log_key_file == NULL || log_key_file[0] == '\0' || ls_bucket_key_file(b) != NULL
               ? LS_OK
               : ls_error_set(err, LS_E_INVAL,
                              "this node encrypts its log, so the archive needs archive-key-file. "
                              "It may name the same file as log.key_file");
}

static const json_t *layer_of(const struct ls_backup *b, size_t layer)
{
    return json_array_get(json_object_get(b->record, "layers"), layer);
}

size_t ls_catalog_layers(const struct ls_backup *b)
{
    return json_array_size(json_object_get(b->record, "layers"));
}

char *ls_catalog_name(const struct ls_backup *b, size_t layer, const char *object)
{
    return ls_ctl_format("data/%s/%s", ls_ctl_json_get(layer_of(b, layer), "folder"), object);
}

uint64_t ls_catalog_parts(const struct ls_backup *b, size_t layer, const char *stream)
{
    return (uint64_t)ls_ctl_json_number(layer_of(b, layer), stream, 0);
}

struct records {
    struct ls_listing names;
    bool has_copies; /* the prepared backups of a plain directory */
};

static bool note_record(void *ctx, const char *name, uint64_t size)
{
    struct records *r = ctx;
    const char *own = name + strlen(RECORDS);

    if (ls_backup_name_time(own) >= 0 && own[LS_BACKUP_NAME_BYTES] == '\0') {
        ls_listing_add(&r->names, ls_ctl_format("%s", name), size);
    } else if (ls_backup_name_time(own) >= 0) {
        r->has_copies |= strcmp(own + LS_BACKUP_NAME_BYTES, "/backup.json") == 0;
    }
    return true;
}

/* An archive that has both kinds of backups goes on. */
static enum ls_rc list_records(struct ls_bucket *b, struct ls_listing *out, struct ls_error *err)
{
    static bool warned;
    struct records r = {0};
    enum ls_rc rc = ls_bucket_list(b, RECORDS, NULL, note_record, &r, err);

    *out = r.names;
    if (rc == LS_OK && r.has_copies && out->count == 0) {
        return ls_error_set(err, LS_E_INVAL,
                            "%s has the backups of a plain directory. Name that by its path alone, "
                            "or use an empty place for an archive of objects",
                            ls_bucket_url(b));
    }
    if (r.has_copies && !warned) {
        ls_ctl_warn("%s also has backups of a plain directory, which only its path shows",
                    ls_bucket_url(b));
        warned = true;
    }
    return rc;
}

static bool has_valid_layers(const struct ls_backup *b)
{
    for (size_t i = 0; i < ls_catalog_layers(b); i++) {
        const char *folder = ls_ctl_json_get(layer_of(b, i), "folder");

        if (folder[0] == '\0' || folder[strspn(folder, "0123456789abcdefTZ-")] != '\0') {
            return false;
        }
    }
    return ls_catalog_layers(b) > 0;
}

static enum ls_rc read_record(struct ls_backup *b, const char *name, struct ls_error *err)
{
    if ((b->record = ls_bucket_get_json(b->bucket, name, err)) == NULL) {
        return err->code;
    }
    if (ls_backup_read_position(b) && has_valid_layers(b)) {
        return LS_OK;
    }
    json_decref(b->record);
    b->record = NULL;
    return ls_error_set(err, LS_E_CORRUPT, "%s/%s is corrupt, or of a newer release",
                        ls_bucket_url(b->bucket), name);
}

const struct ls_backup *ls_catalog_newest(const struct ls_backups *list)
{
    for (size_t i = list->count; i-- > 0;) {
        if (list->items[i].record != NULL) {
            return &list->items[i];
        }
    }
    return NULL;
}

/* LS_E_NOTFOUND: there is none. */
static enum ls_rc read_mark(struct ls_bucket *b, struct ls_error *err)
{
    LS_AUTO_BUF struct ls_ctl_buf text = {0};

    return ls_bucket_get(b, MARK, &text, err);
}

enum ls_rc ls_catalog_is_used(struct ls_bucket *b, bool *used, struct ls_error *err)
{
    LS_AUTO_BY(ls_listing_free) struct ls_listing names = {0};
    enum ls_rc rc = list_records(b, &names, err);

    if (rc != LS_OK) {
        return rc;
    }
    rc = read_mark(b, err);
    *used = names.count > 0 || rc == LS_OK || rc == LS_E_INVAL || rc == LS_E_CORRUPT;
    return *used || rc == LS_E_NOTFOUND ? LS_OK : rc;
}

enum ls_rc ls_catalog_begin(struct ls_bucket *b, struct ls_error *err)
{
    enum ls_rc rc = ls_bucket_put(b, MARK "-probe", "", 0, NULL, err);

    rc = rc != LS_OK ? rc : ls_bucket_delete(b, MARK "-probe", err);
    ls_bucket_warn_of_versions(b);
    rc = rc != LS_OK ? rc : ls_bucket_put(b, MARK, "", 0, NULL, err);
    return rc != LS_OK ? rc : read_mark(b, err);
}

enum ls_rc ls_catalog_list(struct ls_bucket *bucket, struct ls_backups *out, struct ls_error *err)
{
    LS_AUTO_BY(ls_listing_free) struct ls_listing names = {0};
    enum ls_rc rc = list_records(bucket, &names, err);

    *out = (struct ls_backups){.items = ls_ctl_alloc((names.count + 1) * sizeof(*out->items))};
    for (size_t i = 0; rc == LS_OK && i < names.count; i++) {
        struct ls_backup b = {.bucket = bucket};

        rc = read_record(&b, names.items[i].name, err);
        b.damage = rc == LS_E_CORRUPT || rc == LS_E_INVAL ? ls_ctl_format("%s", err->text) : NULL;
        if (rc == LS_OK || b.damage != NULL) {
            b.name = ls_ctl_format("%s", names.items[i].name + strlen(RECORDS));
            out->items[out->count++] = b;
        }
        rc = b.damage != NULL || rc == LS_E_NOTFOUND /* it was just pruned */ ? LS_OK : rc;
    }
    if (rc == LS_OK && names.count == 0 && (rc = read_mark(bucket, err)) == LS_E_NOTFOUND) {
        rc = LS_OK;
    }
    ls_backups_sort(out);
    return rc == LS_OK && out->count > 0 && ls_catalog_newest(out) == NULL
               ? ls_error_set(err, LS_E_INVAL, "%s", out->items[out->count - 1].damage)
               : rc;
}

enum ls_rc ls_catalog_add(const struct ls_backup *b, struct ls_error *err)
{
    LS_AUTO char *name = ls_ctl_format(RECORDS "%s", b->name);

    ls_backup_write_position(b);
    return ls_bucket_put_json(b->bucket, name, b->record, err);
}

enum ls_rc ls_catalog_check(const struct ls_backup *b, struct ls_error *err)
{
    json_auto_t *survey = ls_layers_survey(b, 1, err);

    return survey != NULL ? ls_layers_check(survey, b, err) : err->code;
}
