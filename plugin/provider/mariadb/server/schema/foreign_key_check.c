/* Sums up hashes, because the order of a table's foreign keys depends on its history. */
#include "plugin/provider/mariadb/server/schema/foreign_key_check.h"

#include <stdlib.h>

void ls_fk_check_add_columns(struct ls_own_session *s, struct ls_foreign_key_list *list)
{
    size_t count;
    uint64_t *names = ls_foreign_key_list_names(list, &count);

    for (size_t i = 0; i < count; i++) {
        struct ls_table_set children = {};

        (void)ls_foreign_key_list_lacks_columns(list, names[i], &children);
        for (size_t k = 0; k < children.count; k++) {
            struct ls_foreign_key_array keys = {};

            if (ls_foreign_keys_query_child(s, children.at[k].path, &keys) == 0) {
                ls_foreign_key_list_replace(list, children.at[k].path, &keys);
            }
        }
        ls_table_set_free(&children);
    }
    free(names);
}

static uint64_t hash_relatives(const struct ls_foreign_key_list *list, uint64_t name, bool parents)
{
    size_t count;
    uint64_t *names = ls_foreign_key_list_relatives(list, name, parents, &count), sum = 0;

    for (size_t i = 0; i < count; i++) {
        sum += ls_hash64_seeded(&names[i], sizeof(names[i]), parents);
    }
    free(names);
    return sum;
}

static uint64_t hash_end(const struct ls_fk_end *e)
{
    const uint64_t head[] = {e->is_parent, e->kind, e->parent, e->count};
    uint64_t hash = ls_hash64(head, sizeof(head));

    hash = ls_hash64_seeded(e->parent_columns, e->count * sizeof(*e->parent_columns), hash);
    hash = ls_hash64_seeded(e->child_columns, e->count * sizeof(*e->child_columns), hash);
    return ls_hash64_seeded(e->forms, e->count, hash);
}

static uint64_t hash_table(struct ls_foreign_key_list *list, uint64_t name, bool with_columns)
{
    uint64_t sum = hash_relatives(list, name, true) + hash_relatives(list, name, false);
    bool has_unknown = false;
    size_t count;

    if (!with_columns) {
        return sum;
    }
    const struct ls_table_links l = ls_foreign_key_list_links(list, name, &has_unknown);
    const uint64_t links[] = {l.to_parents, l.from_children, l.columns,
                              l.indexes,    l.exact,         l.reached};
    struct ls_fk_end *ends = ls_foreign_key_list_ends(list, name, &count);

    for (size_t i = 0; i < count; i++) {
        sum += hash_end(&ends[i]);
    }
    free(ends);
    return sum + ls_hash64(links, sizeof(links));
}

static const char *compare_tables_of(const struct ls_foreign_key_list *list,
                                     struct ls_foreign_key_list *kept,
                                     struct ls_foreign_key_list *read)
{
    const char *path = NULL;
    size_t count;
    uint64_t *names = ls_foreign_key_list_names(list, &count);

    for (size_t i = 0; i < count && path == NULL; i++) {
        const bool with_columns = !ls_foreign_key_list_lacks_columns(kept, names[i], NULL);

        if (hash_table(kept, names[i], with_columns) != hash_table(read, names[i], with_columns)) {
            path = ls_foreign_key_list_path(list, names[i]);
            path = path != NULL ? path : "with a very long name";
        }
    }
    free(names);
    return path;
}

const char *ls_fk_check_compare(struct ls_foreign_key_list *kept, struct ls_foreign_key_list *read)
{
    const char *path = compare_tables_of(read, kept, read);

    return path != NULL ? path : compare_tables_of(kept, kept, read);
}
