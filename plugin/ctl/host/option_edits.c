/* See option_edits.h. */
#include "plugin/ctl/host/option_edits.h"

#include "plugin/ctl/os/edit.h"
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
    edits->items = ls_ctl_grow(edits->items, edits->count + 1, sizeof(*edits->items));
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

void ls_option_add_value(struct ls_ctl_buf *out, const char *value)
{
    static const char special[] = "\"\\\n\r", letters[] = "\"\\nr";
    bool quoted = value[0] == '\0' || strpbrk(value, " \t\n\r;#'\"\\=") != NULL;

    ls_ctl_buf_add(out, "%s", quoted ? "\"" : "");
    for (; *value != '\0'; value++) {
        const char *known = strchr(special, *value);

        if (known != NULL) {
            ls_ctl_buf_add(out, "\\%c", letters[known - special]);
        } else {
            ls_ctl_buf_bytes(out, value, 1);
        }
    }
    ls_ctl_buf_add(out, "%s", quoted ? "\"" : "");
}

/* line has `size` bytes, and `ending` more that end it. */
static void add_edited_line(struct ls_ctl_buf *out, const char *line, int size, int ending,
                            const struct ls_option_edit *edit, const char *command)
{
    size_t key = strcspn(line, "=") + 1;

    if (edit->kept) {
        ls_ctl_buf_add(out, "%.*s", size + ending, line);
    } else {
        ls_ctl_buf_add(out, "# Before lockstepctl %s: %.*s%s", command, size + ending, line,
                       ending == 0 ? "\n" : "");
    }
    if (edit->value != NULL) {
        ls_ctl_buf_bytes(out, line, key + strspn(line + key, " \t"));
        ls_option_add_value(out, edit->value);
        ls_ctl_buf_bytes(out, line + size, (size_t)ending);
    }
    for (size_t i = 0; i < sizeof(edit->added) / sizeof(edit->added[0]); i++) {
        if (edit->added[i] != NULL) {
            ls_ctl_buf_add(out, "%s%s%.*s", ending == 0 ? "\n" : "", edit->added[i], ending,
                           line + size);
        }
    }
}

static const struct ls_option_edit *edit_at(const struct ls_option_edits *edits, const char *path,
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

static enum ls_rc edit_file(const struct ls_option_edits *edits, const char *path,
                            struct ls_error *err)
{
    struct ls_ctl_buf out = {0};
    char *text = NULL;
    size_t size;
    int number = 0;
    enum ls_rc rc = ls_file_read_small(path, FILE_MAX, &text, &size, err);

    if (rc != LS_OK) {
        return rc;
    }
    const char *line = text;
    while (*line != '\0') {
        const struct ls_option_edit *edit = edit_at(edits, path, ++number);
        size_t length = strcspn(line, "\r\n");
        size_t ending = strncmp(line + length, "\r\n", 2) == 0 ? 2 : line[length] != '\0';

        if (edit != NULL) {
            add_edited_line(&out, line, (int)length, (int)ending, edit,
                            edits->command != NULL ? edits->command : "migrate");
        } else {
            ls_ctl_buf_bytes(&out, line, length + ending);
        }
        line += length + ending;
    }
    ls_ctl_buf_bytes(&out, line, size - (size_t)(line - text));
    rc = ls_service_edit_file(path, true, out.text, out.size, err);
    ls_ctl_buf_free(&out);
    free(text);
    return rc;
}

enum ls_rc ls_option_edits_apply(const struct ls_option_edits *edits, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    for (size_t i = 0; i < edits->count && rc == LS_OK; i++) {
        if (edit_at(edits, edits->items[i].path, 0) == &edits->items[i]) {
            rc = edit_file(edits, edits->items[i].path, err);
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
    *edits = (struct ls_option_edits){0};
}
