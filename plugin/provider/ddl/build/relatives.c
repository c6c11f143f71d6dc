/* Asks the list of foreign keys, which needs no lock on a table. */
#include "plugin/provider/ddl/build/relatives.h"

#include "plugin/provider/mariadb/server/schema/foreign_keys.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/records/note.h"

#include "wsrep/base/alloc.h"

#include <stdlib.h>
#include <string.h>

struct walk {
    struct ls_build_relatives found;
    size_t tables_left;
};

static void add(struct ls_build_relatives *r, uint64_t name,
                bool (*find)(uint64_t name, uint64_t **relatives, size_t *count))
{
    uint64_t *more = NULL;
    size_t count = 0;

    r->are_unknown = r->are_unknown || !find(name, &more, &count);
    if (count > 0) {
        r->names = ls_resize(r->names, (r->count + count) * sizeof(*more));
        memcpy(r->names + r->count, more, count * sizeof(*more));
        r->count += count;
    }
    free(more);
}

static void add_of_table(void *ctx, const char *schema, const char *table)
{
    struct walk *w = ctx;
    char path[LS_FRM_PATH_SIZE];

    if (w->tables_left == 0 || schema[0] == '\0' || table[0] == '\0') {
        return;
    }
    w->tables_left--;
    if (!ls_frm_path(schema, table, path)) {
        w->found.are_unknown = true;
        return;
    }
    const uint64_t name = ls_foreign_keys_name(path);
    const size_t first_parent = w->found.count;

    add(&w->found, name, ls_foreign_keys_parents);
    for (size_t i = first_parent, end = w->found.count; i < end; i++) {
        add(&w->found, w->found.names[i], ls_foreign_keys_children);
    }
    add(&w->found, name, ls_foreign_keys_children);
}

struct ls_build_relatives ls_build_relatives_of(wsrep_buf_t note, bool only_first)
{
    struct walk w = {.tables_left = only_first ? 1 : SIZE_MAX};

    (void)ls_note_each(note.ptr, note.len, add_of_table, &w);
    return w.found;
}

bool ls_build_relatives_have(const struct ls_build_relatives *r, const struct ls_table_name *table)
{
    char path[LS_FRM_PATH_SIZE];

    if (r->are_unknown || (r->count > 0 && !ls_frm_path(table->db, table->table, path))) {
        return true;
    }
    for (size_t i = 0; i < r->count; i++) {
        if (r->names[i] == ls_foreign_keys_name(path)) {
            return true;
        }
    }
    return false;
}

void ls_build_relatives_free(struct ls_build_relatives *r)
{
    free(r->names);
    *r = (struct ls_build_relatives){};
}
