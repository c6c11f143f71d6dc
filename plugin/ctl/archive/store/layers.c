/* See layers.h. A survey has an entry for each folder: `stream`, the number of parts up to the
 * first missing one; `stream_bytes`; and `stored`, which includes the blocks. */
#include "plugin/ctl/archive/store/layers.h"

#include "plugin/ctl/archive/bucket/stream.h"
#include "plugin/ctl/archive/store/catalog.h"
#include "plugin/ctl/cli/output.h"

#include <inttypes.h>
#include <string.h>

#define DATA "data/"
#define CHEAP_OBJECTS 5000

static json_t *layer_of(const struct ls_backup *b, size_t layer)
{
    return json_array_get(json_object_get(b->record, "layers"), layer);
}

static const char *folder_of(const struct ls_backup *b, size_t layer)
{
    return ls_ctl_json_get(layer_of(b, layer), "folder");
}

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
    const char *start = name + strlen(DATA), *object = start + strcspn(start, "/");
    LS_AUTO char *folder = ls_ctl_format("%.*s", (int)(object - start), start);
    json_t *entry = json_object_get(c->survey, folder);
    LS_AUTO char *part =
        ls_stream_part_name("/stream", (uint64_t)ls_ctl_json_number(entry, "stream", 0));
    LS_AUTO char *blocks =
        ls_stream_part_name("/blocks", (uint64_t)ls_ctl_json_number(entry, "blocks", 0));

    if (entry != NULL && strcmp(object, part) == 0) {
        add(entry, "stream", 1);
        add(entry, "stream_bytes", size);
        add(entry, "stored", size);
    } else if (entry != NULL && strcmp(object, blocks) == 0) {
        add(entry, "blocks", 1);
        add(entry, "stored", size);
    }
    return strncmp(start, c->last, strlen(c->last)) <= 0;
}

json_t *ls_layers_survey(const struct ls_backup *backups, size_t count, struct ls_error *err)
{
    struct census c = {json_object(), ""};
    const char *first = NULL;

    for (const struct ls_backup *b = backups; b < backups + count; b++) {
        for (size_t i = 0; i < ls_catalog_layers(b); i++) {
            const char *folder = folder_of(b, i);

            json_object_set_new(c.survey, folder, json_object());
            first = first == NULL || strcmp(folder, first) < 0 ? folder : first;
            c.last = strcmp(folder, c.last) > 0 ? folder : c.last;
        }
    }
    /* SeaweedFS skips a whole folder if a listing starts after its name. */
    LS_AUTO char *after = ls_ctl_format(DATA "%s/blocks", first != NULL ? first : "");
    if (first != NULL &&
        ls_bucket_list(backups->bucket, DATA, after, count_object, &c, err) != LS_OK) {
        json_decref(c.survey);
        c.survey = NULL;
    }
    return c.survey;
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
                              "an object in %s/" DATA "%s is damaged: together they have %" PRId64
                              " bytes instead of %" PRId64,
                              ls_bucket_url(b->bucket), folder_of(b, layer), found, stored);
}

enum ls_rc ls_layers_check(const json_t *survey, const struct ls_backup *b, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    for (size_t i = 0; rc == LS_OK && i < ls_catalog_layers(b); i++) {
        const json_t *entry = json_object_get(survey, folder_of(b, i));
        uint64_t found = (uint64_t)ls_ctl_json_number(entry, "stream", 0);

        if (found < ls_catalog_parts(b, i, "stream")) {
            LS_AUTO char *stem = ls_catalog_name(b, i, "stream");
            LS_AUTO char *name = ls_stream_part_name(stem, found);

            rc =
                ls_error_set(err, LS_E_CORRUPT, "%s/%s is missing", ls_bucket_url(b->bucket), name);
        } else {
            rc = compare(b, i, ls_ctl_json_number(entry, "stream_bytes", 0),
                         ls_ctl_json_number(layer_of(b, i), "stream_bytes", -1), err);
        }
    }
    return rc;
}

/* A missing object with hashes of blocks harms no restore, and leaves the sum unknown. */
enum ls_rc ls_layers_check_sum(const json_t *survey, const struct ls_backup *b,
                               struct ls_error *err)
{
    size_t own = ls_catalog_layers(b) - 1;
    const json_t *entry = json_object_get(survey, folder_of(b, own));

    return json_object_get(layer_of(b, own), "stream_bytes") != NULL ||
                   (uint64_t)ls_ctl_json_number(entry, "blocks", 0) <
                       ls_catalog_parts(b, own, "blocks")
               ? LS_OK
               : compare(b, own, ls_ctl_json_number(entry, "stored", 0),
                         ls_ctl_json_number(b->record, "stored", -1), err);
}

void ls_layers_record(const json_t *survey, struct ls_backup *b)
{
    size_t own = ls_catalog_layers(b) - 1;

    json_object_set(layer_of(b, own), "stream_bytes",
                    json_object_get(json_object_get(survey, folder_of(b, own)), "stream_bytes"));
}
