/* Joins INNODB_SYS_FOREIGN with its columns, and sorts the result by child and by parent. */
#include "plugin/provider/mariadb/server/foreign_key_list.h"

#include "plugin/provider/mariadb/server/constants.h"
#include "plugin/provider/mariadb/server/frm_file.h"
#include "plugin/provider/mariadb/server/local_sql.h"

#include "wsrep/base/assert.h"
#include "wsrep/base/hash.h"

#include <stdlib.h>
#include <string.h>

#define KEYS                                                                                       \
    "SELECT ID, FOR_NAME, REF_NAME, N_COLS, TYPE FROM information_schema.INNODB_SYS_FOREIGN"
#define COLUMNS                                                                                    \
    "SELECT ID, POS, REF_COL_NAME, FOR_COL_NAME FROM information_schema.INNODB_SYS_FOREIGN_COLS"
/* These tables cut longer names. Tables whose paths begin alike share their foreign keys here. */
#define NAME_KEPT 192

struct key {
    uint64_t id, child, parent;
    char *parent_path, *child_path;
    char **columns; /* of the parent, and then of the child */
    size_t count, found;
    bool is_ambiguous;
    struct ls_fk_link link;   /* of the kind LS_LINK_NONE until the parent has been read */
    struct ls_fk_end *values; /* NULL until both tables have been read for it */
    bool cascades;
    uint32_t child_traits, reached; /* enum ls_trait; 0 until they are asked for */
    uint64_t walk;                  /* the last one that has followed it */
    struct key *next;               /* in that walk */
};

struct end {
    uint64_t table;
    struct key *key;
    bool is_parent;
};

struct ls_foreign_key_list {
    struct key *keys; /* sorted by id */
    size_t count, capacity;
    struct end *ends; /* two for each key, sorted by table */
    uint64_t walks;
};

/* Folds the case, which InnoDB keeps in a parent's name under lower_case_table_names=2. */
uint64_t ls_foreign_keys_name(const char *path)
{
    char folded[NAME_KEPT];
    size_t len = 0;

    for (; len < sizeof(folded) && path[len] != '\0'; len++) {
        folded[len] = (char)(path[len] >= 'A' && path[len] <= 'Z' ? path[len] | 0x20 : path[len]);
    }
    return ls_hash64(folded, len);
}

static const char *text_of(const struct ls_own_row *row, size_t i)
{
    return i < row->count && row->values[i] != NULL ? row->values[i] : "";
}

static uint64_t id_of(const struct ls_own_row *row)
{
    return ls_hash64(text_of(row, 0), strlen(text_of(row, 0)));
}

/* For both structs, which begin with the number that they are sorted by. */
static int compare_first(const void *a, const void *b)
{
    const uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;

    return (x > y) - (x < y);
}

static void add_key(void *ctx, const struct ls_own_row *row)
{
    struct ls_foreign_key_list *list = ctx;
    const unsigned long count = strtoul(text_of(row, 3), NULL, 10);

    if (list->count == list->capacity) {
        list->capacity = list->capacity == 0 ? 16 : 2 * list->capacity;
        list->keys = realloc(list->keys, list->capacity * sizeof(*list->keys));
        LS_ASSERT(list->keys != NULL);
    }
    struct key *key = &list->keys[list->count++];
    *key =
        (struct key){.id = id_of(row),
                     .child = ls_foreign_keys_name(text_of(row, 1)),
                     .parent = ls_foreign_keys_name(text_of(row, 2)),
                     .parent_path = strdup(text_of(row, 2)),
                     .child_path = strdup(text_of(row, 1)),
                     .cascades = (strtoul(text_of(row, 4), NULL, 10) & ~LS_FOREIGN_NO_ACTION) != 0,
                     .count = count <= LS_INDEX_PARTS_MAX ? count : 0,
                     .is_ambiguous = strlen(text_of(row, 2)) > NAME_KEPT};
    key->columns = calloc(2 * key->count + 1, sizeof(*key->columns));
    LS_ASSERT(key->parent_path != NULL && key->child_path != NULL && key->columns != NULL);
}

static void add_column(void *ctx, const struct ls_own_row *row)
{
    struct ls_foreign_key_list *list = ctx;
    const uint64_t id = id_of(row);
    const unsigned long at = strtoul(text_of(row, 1), NULL, 10);
    struct key *key = bsearch(&id, list->keys, list->count, sizeof(*key), compare_first);

    if (key == NULL) { /* DDL has added it meanwhile, and this list is outdated */
        return;
    }
    if (at >= key->count || key->columns[at] != NULL) {
        key->is_ambiguous = true;
        return;
    }
    key->columns[at] = strdup(text_of(row, 2));
    key->columns[key->count + at] = strdup(text_of(row, 3));
    LS_ASSERT(key->columns[at] != NULL && key->columns[key->count + at] != NULL);
    key->found++;
}

static void sort_ends(struct ls_foreign_key_list *list)
{
    list->ends = calloc(2 * list->count, sizeof(*list->ends));
    LS_ASSERT(list->ends != NULL);
    for (size_t i = 0; i < list->count; i++) {
        struct key *key = &list->keys[i];

        list->ends[2 * i] = (struct end){key->child, key, false};
        list->ends[2 * i + 1] = (struct end){key->parent, key, true};
    }
    qsort(list->ends, 2 * list->count, sizeof(*list->ends), compare_first);
}

struct ls_foreign_key_list *ls_foreign_key_list_read(unsigned *error)
{
    struct ls_foreign_key_list *list = calloc(1, sizeof(*list));
    struct ls_own_session s;

    LS_ASSERT(list != NULL);
    *error = ls_own_session_open(&s) ? ls_own_session_query(&s, KEYS, add_key, list)
                                     : LS_ER_NOT_SUPPORTED_YET;
    if (*error == 0 && list->count > 0) {
        qsort(list->keys, list->count, sizeof(*list->keys), compare_first);
        *error = ls_own_session_query(&s, COLUMNS, add_column, list);
        sort_ends(list);
    }
    ls_own_session_close(&s);
    if (*error != 0) {
        ls_foreign_key_list_free(list);
        return NULL;
    }
    return list;
}

void ls_foreign_key_list_free(struct ls_foreign_key_list *list)
{
    if (list == NULL) {
        return;
    }
    for (size_t i = 0; i < list->count; i++) {
        for (size_t k = 0; k < 2 * list->keys[i].count; k++) {
            free(list->keys[i].columns[k]);
        }
        free(list->keys[i].columns);
        free(list->keys[i].values);
        free(list->keys[i].parent_path);
        free(list->keys[i].child_path);
    }
    free(list->keys);
    free(list->ends);
    free(list);
}

static struct ls_fk_link link_of(struct key *key)
{
    if (key->link.kind == LS_LINK_NONE &&
        (key->is_ambiguous || key->found < key->count ||
         !ls_frm_read_link(key->parent_path, key->columns, key->count, &key->link))) {
        return LS_FK_LINK_UNKNOWN;
    }
    return key->link;
}

static size_t first_end(const struct ls_foreign_key_list *list, uint64_t name)
{
    size_t low = 0, high = 2 * list->count;

    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        if (list->ends[middle].table < name) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* Chains to `start` each foreign key that a cascade can follow from there, once. */
static void walk_from(struct ls_foreign_key_list *list, struct key *start)
{
    struct key *last = start;

    start->walk = ++list->walks;
    start->next = NULL;
    for (const struct key *at = start; at != NULL; at = at->next) {
        for (size_t i = first_end(list, at->child);
             i < 2 * list->count && list->ends[i].table == at->child; i++) {
            struct key *key = list->ends[i].key;

            if (list->ends[i].is_parent && key->cascades && key->walk != list->walks) {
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

    if (key->child_traits == 0 && strlen(key->child_path) < NAME_KEPT &&
        ls_frm_read_path(key->child_path, 0, &frm)) {
        key->child_traits = frm.traits;
    }
    return key->child_traits != 0 ? key->child_traits : LS_TRAIT_UNKNOWN;
}

static uint32_t reached_by(struct ls_foreign_key_list *list, struct key *key)
{
    if (key->cascades && (key->reached == 0 || (key->reached & LS_TRAIT_UNKNOWN) != 0)) {
        key->reached = 0;
        walk_from(list, key);
        for (struct key *at = key; at != NULL; at = at->next) {
            key->reached |= traits_of_child(at);
        }
    }
    return key->reached;
}

bool ls_foreign_key_list_cascades(struct ls_foreign_key_list *list, uint64_t from, uint64_t to)
{
    for (size_t i = first_end(list, from); i < 2 * list->count && list->ends[i].table == from;
         i++) {
        if (!list->ends[i].is_parent || !list->ends[i].key->cascades) {
            continue;
        }
        walk_from(list, list->ends[i].key);
        for (const struct key *at = list->ends[i].key; at != NULL; at = at->next) {
            if (at->child == to) {
                return true;
            }
        }
    }
    return false;
}

struct ls_table_links ls_foreign_key_list_links(struct ls_foreign_key_list *list, uint64_t name)
{
    struct ls_table_links links = {.known = true};

    for (size_t i = first_end(list, name); i < 2 * list->count && list->ends[i].table == name;
         i++) {
        const struct end *end = &list->ends[i];
        const struct ls_fk_link link = link_of(end->key);

        if (end->is_parent) {
            ls_links_add_child(&links, &link);
            links.reached |= reached_by(list, end->key);
        } else {
            ls_links_add_parent(&links, &link);
        }
    }
    return links;
}

static void read_values(struct key *key)
{
    struct ls_index_part parent[LS_INDEX_PARTS_MAX], child[LS_INDEX_PARTS_MAX];

    if (key->is_ambiguous || key->found < key->count || strlen(key->child_path) >= NAME_KEPT ||
        !ls_frm_read_columns(key->parent_path, key->columns, key->count, parent) ||
        !ls_frm_read_columns(key->child_path, key->columns + key->count, key->count, child)) {
        return;
    }
    key->values = calloc(1, sizeof(*key->values));
    LS_ASSERT(key->values != NULL);
    key->values->count = key->count;
    for (size_t i = 0; i < key->count; i++) {
        key->values->parent_columns[i] = (uint16_t)(parent[i].column - 1);
        key->values->child_columns[i] = (uint16_t)(child[i].column - 1);
        key->values->forms[i] = (uint8_t)ls_value_form_of(&parent[i], &child[i]);
    }
}

struct ls_fk_end *ls_foreign_key_list_ends(struct ls_foreign_key_list *list, uint64_t name,
                                           size_t *count)
{
    const size_t first = first_end(list, name);

    *count = 0;
    while (first + *count < 2 * list->count && list->ends[first + *count].table == name) {
        ++*count;
    }
    struct ls_fk_end *ends = calloc(*count + 1, sizeof(*ends));
    LS_ASSERT(ends != NULL);
    for (size_t i = 0; i < *count; i++) {
        struct key *key = list->ends[first + i].key;

        if (key->values == NULL) {
            read_values(key);
        }
        if (key->values != NULL) {
            ends[i] = *key->values;
        }
        ends[i].is_parent = list->ends[first + i].is_parent;
        ends[i].kind = link_of(key).kind;
        ends[i].parent = key->parent;
    }
    return ends;
}

uint64_t *ls_foreign_key_list_relatives(const struct ls_foreign_key_list *list, uint64_t name,
                                        bool wants_parents, size_t *count)
{
    const size_t first = first_end(list, name);
    size_t end = first;

    while (end < 2 * list->count && list->ends[end].table == name) {
        end++;
    }
    uint64_t *relatives = calloc(end - first + 1, sizeof(*relatives));
    LS_ASSERT(relatives != NULL);
    *count = 0;
    for (size_t i = first; i < end; i++) {
        const struct key *key = list->ends[i].key;

        if (list->ends[i].is_parent != wants_parents) {
            relatives[(*count)++] = wants_parents ? key->parent : key->child;
        }
    }
    return relatives;
}

const char *ls_foreign_key_list_path(const struct ls_foreign_key_list *list, uint64_t name)
{
    const size_t first = first_end(list, name);

    if (first == 2 * list->count || list->ends[first].table != name) {
        return NULL;
    }
    const struct end *end = &list->ends[first];
    const char *path = end->is_parent ? end->key->parent_path : end->key->child_path;
    return strlen(path) < NAME_KEPT ? path : NULL;
}
