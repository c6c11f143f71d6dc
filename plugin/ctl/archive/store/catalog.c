/* See catalog.h. */
#include "plugin/ctl/archive/store/catalog.h"

#include "plugin/ctl/archive/bucket/driver.h"
#include "plugin/ctl/archive/bucket/parts.h"
#include "plugin/ctl/cli/output.h"
#include "wsrep/base/alloc.h"

#include <inttypes.h>
#include <string.h>

#define RECORDS "backups/"
#define MARK "setup"

enum ls_ctl_exit ls_catalog_open(const char *url, struct ls_bucket **out)
{
    struct ls_error err = {};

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

json_t *ls_catalog_layer(const struct ls_backup *b, size_t layer)
{
    return json_array_get(json_object_get(b->record, "layers"), layer);
}

const char *ls_catalog_folder(const struct ls_backup *b, size_t layer)
{
    return ls_ctl_json_get(ls_catalog_layer(b, layer), "folder");
}

size_t ls_catalog_layers(const struct ls_backup *b)
{
    return json_array_size(json_object_get(b->record, "layers"));
}

char *ls_catalog_name(const struct ls_backup *b, size_t layer, const char *object)
{
    return ls_ctl_format(LS_CATALOG_DATA "%s/%s", ls_catalog_folder(b, layer), object);
}

uint64_t ls_catalog_parts(const struct ls_backup *b, size_t layer, const char *stream)
{
    return (uint64_t)ls_ctl_json_number(ls_catalog_layer(b, layer), stream, 0);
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
    struct records r = {};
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
        const char *folder = ls_catalog_folder(b, i);

        if (folder[0] == '\0' || folder[strspn(folder, "0123456789abcdefTZ-")] != '\0') {
            return false;
        }
    }
    return ls_catalog_layers(b) > 0;
}

static enum ls_rc read_record(struct ls_backup *b, const char *name, struct ls_error *err)
{
    LS_TRY(ls_bucket_get_json(b->bucket, name, &b->record, err));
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
    LS_AUTO_BUF struct ls_ctl_buf text = {};

    return ls_bucket_get(b, MARK, &text, err);
}

enum ls_rc ls_catalog_is_used(struct ls_bucket *b, bool *used, struct ls_error *err)
{
    LS_AUTO_BY(ls_listing_free) struct ls_listing names = {};

    LS_TRY(list_records(b, &names, err));
    enum ls_rc rc = read_mark(b, err);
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

static enum ls_rc check_any_readable(const struct ls_backups *list, struct ls_error *err)
{
    return list->count > 0 && ls_catalog_newest(list) == NULL
               ? ls_error_set(err, LS_E_INVAL, "%s", list->items[list->count - 1].damage)
               : LS_OK;
}

/* Under a wrong key every record looks corrupt, so another object has to tell the two apart. */
static bool are_keys_proven(struct ls_bucket *b)
{
    static const char *const witnesses[] = {"policy", MARK, "log/state", NULL};
    enum ls_rc rc = LS_E_NOTFOUND;
    struct ls_error ignored;

    for (size_t i = 0; witnesses[i] != NULL && (rc == LS_E_NOTFOUND || rc == LS_E_CORRUPT); i++) {
        LS_AUTO_BUF struct ls_ctl_buf text = {};

        rc = ls_bucket_get(b, witnesses[i], &text, &ignored);
    }
    return rc == LS_OK;
}

enum ls_rc ls_catalog_list(struct ls_bucket *bucket, struct ls_backups *out, struct ls_error *err)
{
    LS_AUTO_BY(ls_listing_free) struct ls_listing names = {};
    enum ls_rc rc = list_records(bucket, &names, err);
    bool lacks_key = false;

    *out = (struct ls_backups){.items = ls_alloc((names.count + 1) * sizeof(*out->items))};
    for (size_t i = 0; rc == LS_OK && i < names.count; i++) {
        struct ls_backup b = {.bucket = bucket};

        rc = read_record(&b, names.items[i].name, err);
        lacks_key |= rc == LS_E_INVAL;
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
    LS_TRY(rc);
    rc = check_any_readable(out, err);
    return rc != LS_OK && !lacks_key && are_keys_proven(bucket) ? LS_OK : rc;
}

enum ls_rc ls_catalog_need_backups(const char *store, struct ls_bucket *b, struct ls_backups *out,
                                   struct ls_error *err)
{
    if (b == NULL) {
        return ls_backups_list(store, true, out, err);
    }
    LS_TRY(ls_catalog_list(b, out, err));
    return out->count == 0 ? ls_error_set(err, LS_E_IO, "%s has no backups", store)
                           : check_any_readable(out, err);
}

enum ls_rc ls_catalog_add(const struct ls_backup *b, struct ls_error *err)
{
    LS_AUTO char *name = ls_ctl_format(RECORDS "%s", b->name);

    ls_backup_write_position(b);
    return ls_bucket_put_json(b->bucket, name, b->record, err);
}

enum ls_rc ls_catalog_check(const struct ls_backup *b, struct ls_error *err)
{
    json_auto_t *survey = NULL;

    LS_TRY(ls_layers_survey(b, 1, &survey, err));
    return ls_layers_check(survey, b, err);
}

/* ---- checking the layers ----
 * A survey has an entry for each folder: `stream`, the number of parts up to the first missing one;
 * `stream_bytes`; `files`, if that object is there; and `stored`, which includes the blocks. */

#define CHEAP_OBJECTS 5000

static void add(json_t *entry, const char *key, uint64_t amount)
{
    uint64_t sum = (uint64_t)ls_ctl_json_number(entry, key, 0) + amount;

    json_object_set_new(entry, key, json_integer((json_int_t)sum));
}

struct census {
    json_t *survey;
    const char *last;
};

static bool count_object(void *ctx, const char *name, uint64_t size)
{
    const struct census *c = ctx;
    const char *start = name + strlen(LS_CATALOG_DATA), *object = start + strcspn(start, "/");
    LS_AUTO char *folder = ls_ctl_format("%.*s", (int)(object - start), start);
    json_t *entry = json_object_get(c->survey, folder);
    LS_AUTO char *part = ls_parts_name("/stream", (uint64_t)ls_ctl_json_number(entry, "stream", 0));
    LS_AUTO char *blocks =
        ls_parts_name("/blocks", (uint64_t)ls_ctl_json_number(entry, "blocks", 0));

    if (entry != NULL && strcmp(object, part) == 0) {
        add(entry, "stream", 1);
        add(entry, "stream_bytes", size);
        add(entry, "stored", size);
    } else if (entry != NULL && strcmp(object, blocks) == 0) {
        add(entry, "blocks", 1);
        add(entry, "stored", size);
    } else if (entry != NULL && strcmp(object, "/files") == 0) {
        add(entry, "files", 1);
    }
    return strncmp(start, c->last, strlen(c->last)) <= 0;
}

enum ls_rc ls_layers_survey(const struct ls_backup *backups, size_t count, json_t **out,
                            struct ls_error *err)
{
    json_auto_t *survey = json_object();
    struct census c = {survey, ""};
    const char *first = NULL;

    for (const struct ls_backup *b = backups; b < backups + count; b++) {
        for (size_t i = 0; i < ls_catalog_layers(b); i++) {
            const char *folder = ls_catalog_folder(b, i);

            json_object_set_new(c.survey, folder, json_object());
            first = first == NULL || strcmp(folder, first) < 0 ? folder : first;
            c.last = strcmp(folder, c.last) > 0 ? folder : c.last;
        }
    }
    /* SeaweedFS skips a whole folder if a listing starts after its name. */
    LS_AUTO char *after = ls_ctl_format(LS_CATALOG_DATA "%s/blocks", first != NULL ? first : "");
    if (first != NULL) {
        LS_TRY(ls_bucket_list(backups->bucket, LS_CATALOG_DATA, after, count_object, &c, err));
    }
    *out = json_incref(survey);
    return LS_OK;
}

/* A survey begins with a full backup, since those above it need its objects too. */
size_t ls_layers_first_cheap(const struct ls_backups *backups)
{
    size_t first = backups->count;
    uint64_t objects = 0;

    for (size_t i = backups->count; i-- > 0;) {
        const struct ls_backup *b = &backups->items[i];
        size_t layers = ls_catalog_layers(b);

        if (layers > 0) {
            objects += ls_catalog_parts(b, layers - 1, "stream") +
                       ls_catalog_parts(b, layers - 1, "blocks") + 1;
        }
        if (layers == 1 && objects > CHEAP_OBJECTS && first < backups->count) {
            return first;
        }
        first = layers == 1 ? i : first;
    }
    return 0;
}

static enum ls_rc compare(const struct ls_backup *b, size_t layer, int64_t found, int64_t stored,
                          struct ls_error *err)
{
    return stored < 0 || found == stored
               ? LS_OK
               : ls_error_set(err, LS_E_CORRUPT,
                              "an object in %s/" LS_CATALOG_DATA
                              "%s is damaged: together they have %" PRId64
                              " bytes instead of %" PRId64,
                              ls_bucket_url(b->bucket), ls_catalog_folder(b, layer), found, stored);
}

enum ls_rc ls_layers_check(const json_t *survey, const struct ls_backup *b, struct ls_error *err)
{
    for (size_t i = 0; i < ls_catalog_layers(b); i++) {
        const json_t *entry = json_object_get(survey, ls_catalog_folder(b, i));
        uint64_t found = (uint64_t)ls_ctl_json_number(entry, "stream", 0);

        if (found < ls_catalog_parts(b, i, "stream")) {
            LS_AUTO char *stem = ls_catalog_name(b, i, "stream");
            LS_AUTO char *name = ls_parts_name(stem, found);

            return ls_error_set(err, LS_E_CORRUPT, "%s/%s is missing", ls_bucket_url(b->bucket),
                                name);
        }
        if (i + 1 == ls_catalog_layers(b) && json_object_get(entry, "files") == NULL) {
            return ls_error_set(err, LS_E_CORRUPT, "%s/" LS_CATALOG_DATA "%s/files is missing",
                                ls_bucket_url(b->bucket), ls_catalog_folder(b, i));
        }
        LS_TRY(compare(b, i, ls_ctl_json_number(entry, "stream_bytes", 0),
                       ls_ctl_json_number(ls_catalog_layer(b, i), "stream_bytes", -1), err));
    }
    return LS_OK;
}

/* A missing object with hashes of blocks harms no restore, and leaves the sum unknown. */
enum ls_rc ls_layers_check_sum(const json_t *survey, const struct ls_backup *b,
                               struct ls_error *err)
{
    size_t own = ls_catalog_layers(b) - 1;
    const json_t *entry = json_object_get(survey, ls_catalog_folder(b, own));

    return json_object_get(ls_catalog_layer(b, own), "stream_bytes") != NULL ||
                   (uint64_t)ls_ctl_json_number(entry, "blocks", 0) <
                       ls_catalog_parts(b, own, "blocks")
               ? LS_OK
               : compare(b, own, ls_ctl_json_number(entry, "stored", 0),
                         ls_ctl_json_number(b->record, "stored", -1), err);
}

enum ls_rc ls_layers_record(struct ls_backup *b, struct ls_error *err)
{
    json_auto_t *survey = NULL;
    size_t own = ls_catalog_layers(b) - 1;

    LS_TRY(ls_layers_survey(b, 1, &survey, err));
    LS_TRY(ls_layers_check(survey, b, err));
    LS_TRY(ls_layers_check_sum(survey, b, err));
    json_object_set(
        ls_catalog_layer(b, own), "stream_bytes",
        json_object_get(json_object_get(survey, ls_catalog_folder(b, own)), "stream_bytes"));
    return LS_OK;
}
