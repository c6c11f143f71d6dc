/* See option_edits.h. */
#include "plugin/ctl/host/option_edits.h"

#include "plugin/ctl/host/server_options.h"
#include "plugin/ctl/os/admin.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/file.h"

#include <stdlib.h>
#include <string.h>

#define FILE_MAX (4 << 20)

struct ls_option_edit *ls_option_edits_at(struct ls_option_edits *edits, const char *path, int line)
{
    for (size_t i = 0; i < edits->count; i++) {
        if (ls_file_is_same(edits->items[i].path, path)) {
            path = edits->items[i].path;
            if (edits->items[i].line == line) {
                return &edits->items[i];
            }
        }
    }
    edits->items = ls_resize_array(edits->items, edits->count + 1, sizeof(*edits->items));
    edits->items[edits->count] =
        (struct ls_option_edit){.path = ls_ctl_format("%s", path), .line = line, .kept = true};
    return &edits->items[edits->count++];
}

void ls_option_edits_set(struct ls_option_edits *edits, const struct ls_ctl_setting *s, char *value)
{
    struct ls_option_edit *edit = ls_option_edits_at(edits, s->path, s->line);

    free(edit->name);
    free(edit->value);
    edit->name = ls_ctl_format("%s", s->name);
    edit->value = value;
    edit->kept = false;
}

void ls_option_add_quoted(struct ls_ctl_buf *out, const char *value)
{
    static const char special[] = "\"\\\n\r", letters[] = "\"\\nr";

    ls_ctl_buf_add(out, "\"");
    for (; *value != '\0'; value++) {
        const char *known = strchr(special, *value);

        if (known != NULL) {
            ls_ctl_buf_add(out, "\\%c", letters[known - special]);
        } else {
            ls_ctl_buf_bytes(out, value, 1);
        }
    }
    ls_ctl_buf_add(out, "\"");
}

void ls_option_add_value(struct ls_ctl_buf *out, const char *value)
{
    if (value[0] == '\0' || strpbrk(value, " \t\n\r;#'\"\\=") != NULL) {
        ls_option_add_quoted(out, value);
    } else {
        ls_ctl_buf_add(out, "%s", value);
    }
}

enum ls_rc ls_option_file_rewrite(const char *path, ls_option_line_fn *fn, void *ctx,
                                  struct ls_error *err)
{
    LS_AUTO_BUF struct ls_ctl_buf out = {};
    LS_AUTO char *text = NULL;
    bool changed = false;
    size_t size;

    LS_TRY(ls_file_read_small(path, FILE_MAX, &text, &size, err));
    const char *at = text;
    for (int number = 1; *at != '\0'; number++) {
        const char *end = at + strcspn(at, "\r\n");
        LS_AUTO char *line = ls_ctl_format("%.*s", (int)(end - at), at);
        LS_AUTO char *ending = ls_ctl_format("%.*s", strncmp(end, "\r\n", 2) == 0 ? 2 : 1, end);
        LS_AUTO char *edited = fn(&(struct ls_option_line){path, number, line, ending}, ctx);

        ls_ctl_buf_add(&out, "%s%s", edited != NULL ? edited : line, edited != NULL ? "" : ending);
        changed = changed || edited != NULL;
        at = end + strlen(ending);
    }
    ls_ctl_buf_bytes(&out, at, size - (size_t)(at - text));
    return changed ? ls_service_edit_file(path, true, out.text, out.size, err) : LS_OK;
}

/* Line 0 finds the first edit of the file. */
static const struct ls_option_edit *find_edit(const struct ls_option_edits *edits, const char *path,
                                              int line)
{
    for (size_t i = 0; i < edits->count; i++) {
        if ((line == 0 || edits->items[i].line == line) &&
            strcmp(edits->items[i].path, path) == 0) {
            return &edits->items[i];
        }
    }
    return NULL;
}

static char *apply_to_line(const struct ls_option_line *l, void *ctx)
{
    const struct ls_option_edits *edits = ctx;
    const struct ls_option_edit *edit = find_edit(edits, l->path, l->number);
    const char *missing_end = l->ending[0] == '\0' ? "\n" : "";
    size_t key = strcspn(l->text, "=");
    struct ls_ctl_buf out = {};

    if (edit == NULL) {
        return NULL;
    }
    if (edit->kept) {
        ls_ctl_buf_add(&out, "%s%s", l->text, l->ending);
    } else {
        ls_ctl_buf_add(&out, "# Before lockstepctl %s: %s%s%s", edits->command, l->text, l->ending,
                       missing_end);
    }
    if (edit->value != NULL && l->text[key] == '=') {
        ls_ctl_buf_bytes(&out, l->text, key + 1 + strspn(l->text + key + 1, " \t"));
        ls_option_add_value(&out, edit->value);
        ls_ctl_buf_add(&out, "%s", l->ending);
    }
    for (size_t i = 0; i < sizeof(edit->added) / sizeof(edit->added[0]); i++) {
        if (edit->added[i] != NULL) {
            ls_ctl_buf_add(&out, "%s%s%s", missing_end, edit->added[i], l->ending);
        }
    }
    return out.text;
}

enum ls_rc ls_option_edits_apply(const struct ls_option_edits *edits, struct ls_error *err)
{
    struct ls_option_edits all = *edits;
    enum ls_rc rc = LS_OK;

    for (size_t i = 0; i < edits->count && rc == LS_OK; i++) {
        if (find_edit(edits, edits->items[i].path, 0) == &edits->items[i]) {
            rc = ls_option_file_rewrite(edits->items[i].path, apply_to_line, &all, err);
        }
    }
    return rc;
}

void ls_option_edits_free(struct ls_option_edits *edits)
{
    for (size_t i = 0; i < edits->count; i++) {
        free(edits->items[i].path);
        free(edits->items[i].name);
        free(edits->items[i].value);
    }
    free(edits->items);
    *edits = (struct ls_option_edits){};
}

/* ---- the place of the node's option file ---- */

/* Debian numbers its files, and leaves higher numbers to the operator. Elsewhere a number would
 * sort before the distribution's galera.cnf, which turns wsrep off. */
#define NUMBERED_DIR "/etc/mysql/mariadb.conf.d"
#define NUMBERED_NAME "62-lockstep-node.cnf"
#define OTHER_DIR "/etc/my.cnf.d"
#define LAST_NAME "zz-lockstep-node.cnf"

static struct {
    char *path, *lacking;
    char *dir; /* for a new file */
} place;

static void look_in(const char *dir)
{
    static const char *const names[] = {NUMBERED_NAME, LAST_NAME};

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]) && place.path == NULL; i++) {
        LS_AUTO char *path = ls_ctl_format("%s/%s", dir, names[i]);

        place.path = ls_file_exists(path) ? ls_ctl_format("%s", path) : NULL;
    }
}

static void note_dir(const char *dir, void *ctx)
{
    size_t size = strlen(dir);

    while (size > 1 && dir[size - 1] == '/') {
        size--;
    }
    free(place.dir);
    place.dir = ls_ctl_format("%.*s", (int)size, dir);
    look_in(place.dir);
}

static void find(void)
{
    json_auto_t *files = ls_setup_ask_files();
    const char *first = NULL;

    LS_EACH_JSON (item, files) {
        const char *file = json_string_value(item);

        first = first == NULL || (!ls_file_exists(first) && ls_file_exists(file)) ? file : first;
        ls_ctl_option_file_dirs(file, note_dir, NULL);
    }
    if (place.dir == NULL) {
        place.lacking = first != NULL ? ls_ctl_format("%s", first) : NULL;
        look_in(NUMBERED_DIR);
        look_in(OTHER_DIR);
        note_dir(first != NULL && strcmp(first, "/etc/my.cnf") == 0 ? OTHER_DIR : NUMBERED_DIR,
                 NULL);
    }
    if (place.path == NULL) {
        place.path = ls_ctl_format(
            "%s/%s", place.dir, strcmp(place.dir, NUMBERED_DIR) == 0 ? NUMBERED_NAME : LAST_NAME);
    }
}

const char *ls_setup_settings_path(void)
{
    if (place.path == NULL) {
        find();
    }
    return place.path;
}

const char *ls_setup_place_lacking(void)
{
    (void)ls_setup_settings_path();
    return place.lacking;
}

void ls_setup_place_last(void)
{
    if (!ls_file_exists(ls_setup_settings_path())) {
        free(place.path);
        place.path = ls_ctl_format("%s/" LAST_NAME, place.dir);
    }
}
