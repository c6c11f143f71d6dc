/* Reads InnoDB's list of foreign keys, which needs no lock on a table. Its names are those of
 * files, so a table with other characters than letters and digits matches none, and counts as a
 * parent. */
#include "plugin/provider/ddl/build/parents.h"

#include "plugin/provider/mariadb/server/checks/refuse.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/records/note.h"

#include "wsrep/base/alloc.h"

#include <stdlib.h>
#include <string.h>

#define QUERY "SELECT FOR_NAME, REF_NAME FROM information_schema.INNODB_SYS_FOREIGN"

struct relative {
    struct ls_table_name name;
    bool is_parent, is_child;
};

struct family {
    const struct ls_table_name *table;
    struct relative *at;
    size_t count;
    bool has_parent, is_own_parent;
};

static bool is_path_of(const char *path, const struct ls_table_name *name)
{
    const size_t len = strlen(name->db);

    return path != NULL && strncmp(path, name->db, len) == 0 && path[len] == '/' &&
           strcmp(path + len + 1, name->table) == 0;
}

/* Each foreign key of a child explains one key. A further key with that name is a new parent. */
static void note_foreign_key(void *ctx, const struct ls_own_row *row)
{
    struct family *f = ctx;
    const char *child = row->values[0], *parent = row->values[1];
    bool explains = is_path_of(parent, f->table);

    f->has_parent |= is_path_of(child, f->table);
    f->is_own_parent |= is_path_of(child, f->table) && is_path_of(parent, f->table);
    for (struct relative *r = f->at; r < f->at + f->count; r++) {
        r->is_parent |= is_path_of(child, f->table) && is_path_of(parent, &r->name);
        if (explains && !r->is_child && is_path_of(child, &r->name)) {
            r->is_child = true;
            explains = false;
        }
    }
}

void *ls_build_parents_note(const struct ls_table_name *table, const wsrep_key_t *keys,
                            size_t count, size_t *size, bool *only_others)
{
    struct family f = {.table = table, .at = ls_alloc_array(count, sizeof(*f.at)), .count = count};
    wsrep_key_t *kept = ls_alloc_array(count, sizeof(*kept));
    size_t kept_count = 0;

    for (size_t i = 0; i < count; i++) {
        (void)ls_refuse_name_of(&keys[i], &f.at[i].name);
    }
    const bool is_read = ls_local_sql_ask(QUERY, LS_HURRIED, note_foreign_key, &f) == 0;
    for (size_t i = 0; i < count; i++) {
        if (!is_read || f.at[i].is_parent || !f.at[i].is_child) {
            kept[kept_count++] = keys[i];
        }
    }
    *only_others = is_read && f.has_parent && !f.is_own_parent;
    void *note = ls_note_make(kept, kept_count, LS_REPEAT_IF_UNCHANGED, size);
    free(kept);
    free(f.at);
    return note;
}
