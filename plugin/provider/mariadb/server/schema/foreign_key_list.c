/* A hash table of tables, each with the ends of its foreign keys. What follows from the tables'
 * definitions is read at its first use, and lasts until the key is replaced. */
#include "plugin/provider/mariadb/server/schema/foreign_key_list.h"

#include "plugin/provider/mariadb/server/schema/frm_file.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/hash.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define BUCKETS_MIN 64
#define SCHEMA_COUNTERS 4096

struct key {
    struct ls_foreign_key is;
    uint64_t child, parent;
    bool is_unreadable;             /* its columns are unknown, and will stay so */
    struct ls_fk_link link;         /* of the kind LS_LINK_NONE until the parent has been read */
    struct ls_fk_end *values;       /* NULL until both tables have been read for it */
    uint32_t child_traits, reached; /* enum ls_trait; 0 until they are asked for */
    uint64_t reached_version;       /* of the list, for which `reached` holds */
    uint64_t walk;                  /* the last one that has followed it */
    struct key *next;               /* in that walk */
};

struct end {
    struct key *key;
    bool is_parent;
};

struct table {
    uint64_t name;
    struct table *next; /* in its bucket */
    struct end *ends;
    size_t count, capacity;
};

struct ls_foreign_key_list {
    struct table **buckets;
    size_t bucket_count, table_count, key_count;
    uint64_t version, walks;
    uint32_t entering[SCHEMA_COUNTERS]; /* the keys from other schemas, by their parent's */
};

/* Folds the case, which InnoDB keeps in a parent's name under lower_case_table_names=2. */
uint64_t ls_foreign_keys_name(const char *path)
{
    char folded[LS_FK_PATH_KEPT];
    size_t len = 0;

    for (; len < sizeof(folded) && path[len] != '\0'; len++) {
        folded[len] = (char)(path[len] >= 'A' && path[len] <= 'Z' ? path[len] | 0x20 : path[len]);
    }
    return ls_hash64(folded, len);
}

static bool is_whole(const char *path)
{
    return strlen(path) < LS_FK_PATH_KEPT;
}

static size_t counter_of(const char *path)
{
    char schema[LS_FK_PATH_KEPT + 1];

    snprintf(schema, sizeof(schema), "%.*s", (int)strcspn(path, "/"), path);
    return ls_foreign_keys_name(schema) % SCHEMA_COUNTERS;
}

static bool crosses_schemas(const struct ls_foreign_key *key)
{
    return strncmp(key->child, key->parent, strcspn(key->child, "/") + 1) != 0;
}

/* ---- changes ---- */

static struct table **place_of(const struct ls_foreign_key_list *list, uint64_t name)
{
    struct table **place = &list->buckets[name % list->bucket_count];

    while (*place != NULL && (*place)->name != name) {
        place = &(*place)->next;
    }
    return place;
}

/* A table that is not in the list has no ends. */
static const struct table *table_of(const struct ls_foreign_key_list *list, uint64_t name)
{
    static const struct table none;
    const struct table *table = *place_of(list, name);

    return table != NULL ? table : &none;
}

static void set_buckets(struct ls_foreign_key_list *list, size_t count)
{
    struct table **buckets = ls_alloc_array(count, sizeof(struct table *));

    for (size_t i = 0; i < list->bucket_count; i++) {
        while (list->buckets[i] != NULL) {
            struct table *table = list->buckets[i];

            list->buckets[i] = table->next;
            table->next = buckets[table->name % count];
            buckets[table->name % count] = table;
        }
    }
    free(list->buckets);
    list->buckets = buckets;
    list->bucket_count = count;
}

static void add_end(struct ls_foreign_key_list *list, uint64_t name, struct end end)
{
    if (list->table_count == list->bucket_count) {
        set_buckets(list, 2 * list->bucket_count);
    }
    struct table **place = place_of(list, name);
    if (*place == NULL) {
        *place = ls_alloc(sizeof(**place));
        (*place)->name = name;
        list->table_count++;
    }
    struct table *table = *place;
    if (table->count == table->capacity) {
        table->capacity = table->capacity == 0 ? 2 : 2 * table->capacity;
        table->ends = ls_resize(table->ends, table->capacity * sizeof(*table->ends));
    }
    table->ends[table->count++] = end;
}

static void remove_end(struct ls_foreign_key_list *list, uint64_t name, const struct key *key)
{
    struct table **place = place_of(list, name), *table = *place;
    size_t i = 0;

    LS_ASSERT(table != NULL);
    while (table->ends[i].key != key) {
        i++;
    }
    table->ends[i] = table->ends[--table->count];
    if (table->count == 0) {
        *place = table->next;
        free(table->ends);
        free(table);
        list->table_count--;
    }
}

static void add_keys(struct ls_foreign_key_list *list, struct ls_foreign_key_array *keys)
{
    for (size_t i = 0; i < keys->count; i++) {
        struct key *key = ls_alloc_raw(sizeof(*key));

        *key = (struct key){.is = keys->at[i],
                            .child = ls_foreign_keys_name(keys->at[i].child),
                            .parent = ls_foreign_keys_name(keys->at[i].parent),
                            .is_unreadable = !is_whole(keys->at[i].child)};
        list->entering[counter_of(key->is.parent)] += crosses_schemas(&key->is);
        add_end(list, key->child, (struct end){key, false});
        add_end(list, key->parent, (struct end){key, true});
    }
    list->key_count += keys->count;
    list->version++;
    keys->count = 0;
    ls_foreign_key_array_free(keys);
}

static void free_key(struct key *key)
{
    ls_foreign_key_free(&key->is);
    free(key->values);
    free(key);
}

struct ls_foreign_key_list *ls_foreign_key_list_make(struct ls_foreign_key_array *keys)
{
    struct ls_foreign_key_list *list = ls_alloc(sizeof(*list));

    set_buckets(list, BUCKETS_MIN + keys->count);
    add_keys(list, keys);
    return list;
}

void ls_foreign_key_list_free(struct ls_foreign_key_list *list)
{
    if (list == NULL) {
        return;
    }
    for (size_t i = 0; i < list->bucket_count; i++) {
        while (list->buckets[i] != NULL) {
            struct table *table = list->buckets[i];

            for (size_t k = 0; k < table->count; k++) {
                if (!table->ends[k].is_parent) {
                    free_key(table->ends[k].key);
                }
            }
            list->buckets[i] = table->next;
            free(table->ends);
            free(table);
        }
    }
    free(list->buckets);
    free(list);
}

static bool is_end_of_child(const struct end *end, const char *child)
{
    /* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): both ends are removed before their key */
    return !end->is_parent && strcmp(end->key->is.child, child) == 0;
}

/* Returns any foreign key of the child, or NULL. */
static struct key *find_key(const struct ls_foreign_key_list *list, const char *child)
{
    const struct table *table = table_of(list, ls_foreign_keys_name(child));

    for (size_t i = 0; i < table->count; i++) {
        if (is_end_of_child(&table->ends[i], child)) {
            return table->ends[i].key;
        }
    }
    return NULL;
}

void ls_foreign_key_list_replace(struct ls_foreign_key_list *list, const char *child,
                                 struct ls_foreign_key_array *keys)
{
    struct key *key;

    while ((key = find_key(list, child)) != NULL) {
        list->entering[counter_of(key->is.parent)] -= crosses_schemas(&key->is);
        remove_end(list, key->child, key);
        remove_end(list, key->parent, key);
        free_key(key);
        list->key_count--;
    }
    add_keys(list, keys);
}

void ls_foreign_key_list_note_unreadable(struct ls_foreign_key_list *list, const char *child)
{
    const struct table *table = table_of(list, ls_foreign_keys_name(child));

    for (size_t i = 0; i < table->count; i++) {
        table->ends[i].key->is_unreadable |= is_end_of_child(&table->ends[i], child);
    }
}

/* ---- searches ---- */

size_t ls_foreign_key_list_count(const struct ls_foreign_key_list *list)
{
    return list->key_count;
}

bool ls_foreign_key_list_may_enter(const struct ls_foreign_key_list *list, const char *schema)
{
    return list->entering[counter_of(schema)] > 0;
}

static bool has_columns(const struct key *key)
{
    return key->is.columns != NULL && strlen(key->is.parent) <= LS_FK_PATH_KEPT;
}

static struct ls_fk_link link_of(struct key *key)
{
    if (key->link.kind == LS_LINK_NONE &&
        (!has_columns(key) ||
         !ls_frm_read_link(key->is.parent, key->is.columns, key->is.count, &key->link))) {
        return LS_FK_LINK_UNKNOWN;
    }
    return key->link;
}

/* Chains to `start` each foreign key that a cascade can follow from there, once. */
static void walk_from(struct ls_foreign_key_list *list, struct key *start)
{
    struct key *last = start;

    start->walk = ++list->walks;
    start->next = NULL;
    for (const struct key *at = start; at != NULL; at = at->next) {
        const struct table *table = table_of(list, at->child);

        for (size_t i = 0; i < table->count; i++) {
            struct key *key = table->ends[i].key;

            if (table->ends[i].is_parent && key->is.cascades && key->walk != list->walks) {
                key->walk = list->walks;
                key->next = NULL;
                last->next = key;
                last = key;
            }
        }
    }
}

/* Not 0, because a child is an InnoDB table. A failure is not kept: DDL may be replacing the file.
 */
static uint32_t traits_of_child(struct key *key)
{
    struct ls_frm frm;

    if (key->child_traits == 0 && is_whole(key->is.child) &&
        ls_frm_read_path(key->is.child, 0, &frm)) {
        key->child_traits = frm.traits;
    }
    return key->child_traits != 0 ? key->child_traits : LS_TRAIT_UNKNOWN;
}

static uint32_t reached_by(struct ls_foreign_key_list *list, struct key *key)
{
    if (key->is.cascades &&
        (key->reached_version != list->version || (key->reached & LS_TRAIT_UNKNOWN) != 0)) {
        key->reached = 0;
        key->reached_version = list->version;
        walk_from(list, key);
        for (struct key *at = key; at != NULL; at = at->next) {
            key->reached |= traits_of_child(at);
        }
    }
    return key->reached;
}

bool ls_foreign_key_list_cascades(struct ls_foreign_key_list *list, uint64_t from, uint64_t to)
{
    const struct table *table = table_of(list, from);

    for (size_t i = 0; i < table->count; i++) {
        if (!table->ends[i].is_parent || !table->ends[i].key->is.cascades) {
            continue;
        }
        walk_from(list, table->ends[i].key);
        for (const struct key *at = table->ends[i].key; at != NULL; at = at->next) {
            if (at->child == to) {
                return true;
            }
        }
    }
    return false;
}

struct ls_table_links ls_foreign_key_list_links(struct ls_foreign_key_list *list, uint64_t name,
                                                bool *has_unknown)
{
    const struct table *table = table_of(list, name);
    struct ls_table_links links = {.known = true};

    for (size_t i = 0; i < table->count; i++) {
        struct key *key = table->ends[i].key;
        const struct ls_fk_link link = link_of(key);

        *has_unknown |= key->link.kind == LS_LINK_NONE;
        if (table->ends[i].is_parent) {
            ls_links_add_child(&links, &link);
            links.reached |= reached_by(list, key);
        } else {
            ls_links_add_parent(&links, &link);
        }
    }
    return links;
}

static void read_values(struct key *key)
{
    const struct ls_foreign_key *is = &key->is;
    struct ls_index_part parent[LS_INDEX_PARTS_MAX], child[LS_INDEX_PARTS_MAX];

    if (!has_columns(key) || !is_whole(is->child) ||
        !ls_frm_read_columns(is->parent, is->columns, is->count, parent) ||
        !ls_frm_read_columns(is->child, is->columns + is->count, is->count, child)) {
        return;
    }
    key->values = ls_alloc(sizeof(*key->values));
    key->values->count = is->count;
    for (size_t i = 0; i < is->count; i++) {
        key->values->parent_columns[i] = (uint16_t)(parent[i].column - 1);
        key->values->child_columns[i] = (uint16_t)(child[i].column - 1);
        key->values->forms[i] = (uint8_t)ls_value_form_of(&parent[i], &child[i]);
    }
}

struct ls_fk_end *ls_foreign_key_list_ends(struct ls_foreign_key_list *list, uint64_t name,
                                           size_t *count)
{
    const struct table *table = table_of(list, name);
    struct ls_fk_end *ends = ls_alloc_array(table->count + 1, sizeof(*ends));

    *count = table->count;
    for (size_t i = 0; i < table->count; i++) {
        struct key *key = table->ends[i].key;

        if (key->values == NULL) {
            read_values(key);
        }
        if (key->values != NULL) {
            ends[i] = *key->values;
        }
        ends[i].is_parent = table->ends[i].is_parent;
        ends[i].kind = link_of(key).kind;
        ends[i].parent = key->parent;
    }
    return ends;
}

uint64_t *ls_foreign_key_list_relatives(const struct ls_foreign_key_list *list, uint64_t name,
                                        bool wants_parents, size_t *count)
{
    const struct table *table = table_of(list, name);
    uint64_t *relatives = ls_alloc_array(table->count + 1, sizeof(*relatives));

    *count = 0;
    for (size_t i = 0; i < table->count; i++) {
        const struct key *key = table->ends[i].key;

        if (table->ends[i].is_parent != wants_parents) {
            relatives[(*count)++] = wants_parents ? key->parent : key->child;
        }
    }
    return relatives;
}

const char *ls_foreign_key_list_path(const struct ls_foreign_key_list *list, uint64_t name)
{
    const struct table *table = table_of(list, name);

    if (table->count == 0) {
        return NULL;
    }
    const struct ls_foreign_key *key = &table->ends[0].key->is;
    const char *path = table->ends[0].is_parent ? key->parent : key->child;
    return is_whole(path) ? path : NULL;
}

void ls_foreign_key_list_add_children(const struct ls_foreign_key_list *list, uint64_t name,
                                      size_t most, struct ls_table_set *children)
{
    const struct table *table = table_of(list, name);

    for (size_t i = 0; i < table->count && children->count <= most; i++) {
        ls_table_set_add(children, table->ends[i].key->is.child, false);
    }
}

bool ls_foreign_key_list_lacks_columns(const struct ls_foreign_key_list *list, uint64_t name,
                                       struct ls_table_set *children)
{
    const struct table *table = table_of(list, name);
    bool lacks = false;

    for (size_t i = 0; i < table->count; i++) {
        const struct key *key = table->ends[i].key;

        if (key->is.columns == NULL && !key->is_unreadable) {
            lacks = true;
            if (children != NULL) {
                ls_table_set_add(children, key->is.child, false);
            }
        }
    }
    return lacks;
}

uint64_t *ls_foreign_key_list_names(const struct ls_foreign_key_list *list, size_t *count)
{
    uint64_t *names = ls_alloc_array(list->table_count + 1, sizeof(*names));

    *count = 0;
    for (size_t i = 0; i < list->bucket_count; i++) {
        for (const struct table *table = list->buckets[i]; table != NULL; table = table->next) {
            names[(*count)++] = table->name;
        }
    }
    return names;
}
