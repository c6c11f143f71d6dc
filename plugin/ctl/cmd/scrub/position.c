/* Keeps the positions in a JSON file: for each walk the "place", and the key's "literals". */
#include "plugin/ctl/cmd/scrub/position.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/os/folder.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <string.h>

constexpr size_t MAX_FILE_BYTES = 1 << 20;

void ls_scrub_positions_load(struct ls_scrub_positions *all)
{
    struct ls_error err = {};
    LS_AUTO char *text = NULL;
    size_t size = 0;
    enum ls_rc rc = all->path != NULL
                        ? ls_file_read_small(all->path, MAX_FILE_BYTES, &text, &size, &err)
                        : LS_E_NOTFOUND;
    json_auto_t *root = rc == LS_OK ? json_loads(text, 0, NULL) : NULL;
    json_t *positions = json_object_get(root, "scrub_positions");

    all->by_walk = json_is_object(positions) ? json_incref(positions) : json_object();
    if (rc != LS_E_NOTFOUND && !json_is_object(positions) && (rc != LS_OK || size > 0)) {
        ls_ctl_warn("%s is not used: %s. After a restart, the scrub begins its table again",
                    all->path, rc != LS_OK ? err.text : "it is no position of a scrub");
        all->path = NULL;
    }
}

void ls_scrub_positions_save(struct ls_scrub_positions *all)
{
    struct ls_error err = {};
    int fd;

    if (all->path == NULL || !all->unsaved) {
        return;
    }
    if (ls_folder_create_file(all->path, &fd, NULL) == LS_OK) { /* for its owner alone */
        ls_file_close(fd);
    }
    json_auto_t *root = json_pack("{s:O}", "scrub_positions", all->by_walk);
    LS_AUTO char *text = json_dumps(root, JSON_COMPACT);
    if (text != NULL && ls_file_replace(all->path, text, strlen(text), &err) != LS_OK) {
        ls_ctl_warn(
            "Cannot save the position: %s. After a restart, the scrub begins its table again",
            err.text);
    }
    all->unsaved = false;
}

/* All that a key's literals depend on. */
static json_t *place_of(int64_t id, const struct ls_ctl_layout *t)
{
    LS_AUTO_BUF struct ls_ctl_buf text = {};

    ls_ctl_buf_add(&text, "%" PRId64, id);
    ls_ctl_buf_sql(&text, " `%s`.`%s`", t->db, t->name);
    for (size_t i = 0; i < t->key_count; i++) {
        const struct ls_table_column *c = t->key[i];

        ls_ctl_buf_sql(&text, " `%s` %s %s", c->name, c->type, c->charset);
    }
    return ls_ctl_json_text(text.text);
}

void ls_scrub_position_set(struct ls_scrub_positions *all, const char *walk, int64_t id,
                           const struct ls_ctl_layout *t, const struct ls_ctl_bound *key)
{
    json_t *literals = json_array();

    for (size_t i = 0; i < key->count; i++) {
        json_array_append_new(literals, ls_ctl_json_text(key->literals[i]));
    }
    json_object_set_new(all->by_walk, walk,
                        json_pack("{s:o, s:o, s:o}", "place", place_of(id, t), "literals", literals,
                                  "text", ls_ctl_json_text(key->text)));
    all->unsaved = true;
}

struct ls_ctl_bound ls_scrub_position_get(const struct ls_scrub_positions *all, const char *walk,
                                          int64_t id, const struct ls_ctl_layout *t)
{
    const json_t *position = json_object_get(all->by_walk, walk);
    const json_t *literals = json_object_get(position, "literals");
    json_auto_t *place = place_of(id, t);
    struct ls_ctl_bound key = {};

    if (json_equal(place, json_object_get(position, "place")) && t->key_count > 0 &&
        json_array_size(literals) == t->key_count) {
        key.literals = ls_alloc(t->key_count * sizeof(*key.literals));
        key.text = ls_ctl_format("%s", ls_ctl_json_get(position, "text"));
        for (; key.count < t->key_count; key.count++) {
            const char *literal = json_string_value(json_array_get(literals, key.count));

            key.literals[key.count] = ls_ctl_format("%s", literal != NULL ? literal : "");
        }
    }
    return key;
}
