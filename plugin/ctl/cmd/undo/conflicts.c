/* See conflicts.h. */
#include "plugin/ctl/cmd/undo/conflicts.h"

#include "plugin/ctl/archive/history/describe.h"
#include "plugin/ctl/os/folder.h"
#include "wsrep/os/file.h"

#define ROWS_NAMED 10
constexpr int NAME_BYTES = 300;

enum ls_rc ls_undo_conflicts_open(struct ls_undo_plan *p, struct ls_error *err)
{
    return p->conflicts.path != NULL
               ? ls_folder_create_file(p->conflicts.path, &p->conflicts.fd, err)
               : LS_OK;
}

static void name_row(struct ls_undo_plan *p, const struct ls_undo_conflict *c)
{
    const struct ls_undo_table *t = c->table;
    LS_AUTO_BUF struct ls_ctl_buf key = {};
    const struct ls_table_column *column;

    for (size_t i = 0; (column = ls_column_at(&t->columns, i)) != NULL; i++) {
        if (t->traits[i] == (t->has[LS_UNDO_KEY] ? LS_UNDO_KEY : LS_UNDO_PLAIN)) {
            ls_ctl_buf_add(&key, "%s%s=", key.size > 0 ? ", " : "", column->name);
            ls_describe_value(&key, &c->map->columns[i], c->after[i], column);
        }
    }
    ls_undo_refuse(p, "The row of %s.%s with %.*s%s %s", t->db, t->name, NAME_BYTES,
                   ls_ctl_buf_text(&key), key.size > NAME_BYTES ? "..." : "", c->reason);
}

static enum ls_rc list_row(struct ls_undo_conflicts *list, const struct ls_undo_conflict *c,
                           struct ls_error *err)
{
    json_auto_t *row =
        ls_describe_row(c->seqno, c->kind, c->map, c->before, c->after, &c->table->columns);

    json_object_set_new(row, "reason", ls_ctl_json_text(c->reason));
    LS_AUTO char *line = json_dumps(row, 0);
    if (line == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory for a row");
    }
    size_t size = strlen(line) + 1;
    line[size - 1] = '\n';
    list->size += size;
    return ls_file_write_at(list->fd, line, size, list->size - size, list->path, err);
}

bool ls_undo_conflicts_add(struct ls_undo_plan *p, const struct ls_undo_conflict *c)
{
    struct ls_error err = {};

    p->conflicts.count++;
    if (p->conflicts.path == NULL) {
        name_row(p, c);
        if (p->conflicts.count == ROWS_NAMED) {
            ls_undo_refuse(p, "Further rows were not compared");
            return false;
        }
    } else if (list_row(&p->conflicts, c, &err) != LS_OK) {
        ls_undo_refuse(p, "The conflicts cannot be listed: %s", err.text);
        return false;
    }
    return true;
}

void ls_undo_conflicts_close(struct ls_undo_plan *p, bool failed)
{
    const struct ls_undo_conflicts *list = &p->conflicts;
    struct ls_error err = {};

    if (list->path == NULL) {
        return;
    }
    if (!failed && ls_file_sync_data(list->fd, list->path, &err) != LS_OK) {
        ls_undo_refuse(p, "The conflicts cannot be listed: %s", err.text);
        failed = true;
    }
    ls_file_close(list->fd);
    if (failed || list->count == 0) {
        (void)ls_file_unlink(list->path, NULL); /* at worst, the next run needs another name */
    }
}
