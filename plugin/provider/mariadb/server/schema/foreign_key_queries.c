/* Joins INNODB_SYS_FOREIGN with its columns, and parses SHOW CREATE TABLE. KEY_COLUMN_USAGE would
 * show a table that is locked or corrupt as one without foreign keys. */
#include "plugin/provider/mariadb/server/schema/foreign_key_queries.h"

#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/server/constants.h"

#include "plugin/sql/references.h"
#include "plugin/sql/rewrite.h"
#include "wsrep/base/alloc.h"

#include <stdlib.h>
#include <string.h>

#define KEYS                                                                                       \
    "SELECT ID, FOR_NAME, REF_NAME, N_COLS, TYPE FROM information_schema.INNODB_SYS_FOREIGN"
#define COLUMNS                                                                                    \
    "SELECT ID, POS, REF_COL_NAME, FOR_COL_NAME FROM information_schema.INNODB_SYS_FOREIGN_COLS"
#define DEFINITION "SHOW CREATE TABLE "

static_assert(LS_REFERENCE_COLUMNS_MAX == LS_INDEX_PARTS_MAX, "a foreign key has an index");

static void forget_columns(struct ls_foreign_key *key)
{
    for (size_t i = 0; key->columns != NULL && i < 2 * key->count; i++) {
        free(key->columns[i]);
    }
    free(key->columns);
    key->columns = NULL;
}

void ls_foreign_key_free(struct ls_foreign_key *key)
{
    forget_columns(key);
    free(key->child);
    free(key->parent);
}

void ls_foreign_key_array_free(struct ls_foreign_key_array *keys)
{
    for (size_t i = 0; i < keys->count; i++) {
        ls_foreign_key_free(&keys->at[i]);
    }
    free(keys->at);
    *keys = (struct ls_foreign_key_array){};
}

static char *copy_of(const char *text)
{
    return ls_strdup(text);
}

/* Returns a new key whose columns are all NULL. */
static struct ls_foreign_key *append(struct ls_foreign_key_array *keys, const char *child,
                                     const char *parent, size_t count)
{
    if (keys->count == keys->capacity) {
        keys->capacity = keys->capacity == 0 ? 4 : 2 * keys->capacity;
        keys->at = ls_resize(keys->at, keys->capacity * sizeof(*keys->at));
    }
    struct ls_foreign_key *key = &keys->at[keys->count++];
    *key = (struct ls_foreign_key){.child = copy_of(child), .parent = copy_of(parent)};
    if (count > 0 && count <= LS_INDEX_PARTS_MAX) {
        key->count = count;
        key->columns = ls_alloc_array(2 * count, sizeof(*key->columns));
    }
    return key;
}

/* ---- all tables ---- */

struct id {
    uint64_t hash;
    size_t key;
};

struct join {
    struct ls_foreign_key_array *keys;
    struct id *ids; /* one for each key */
};

static const char *text_of(const struct ls_own_row *row, size_t i)
{
    return i < row->count && row->values[i] != NULL ? row->values[i] : "";
}

static uint64_t id_of(const struct ls_own_row *row)
{
    return ls_hash64(text_of(row, 0), strlen(text_of(row, 0)));
}

static int compare_ids(const void *a, const void *b)
{
    const uint64_t x = ((const struct id *)a)->hash, y = ((const struct id *)b)->hash;

    return (x > y) - (x < y);
}

static void add_key(void *ctx, const struct ls_own_row *row)
{
    struct join *j = ctx;
    const size_t capacity = j->keys->capacity;
    struct ls_foreign_key *key =
        append(j->keys, text_of(row, 1), text_of(row, 2), strtoul(text_of(row, 3), NULL, 10));

    key->cascades = (strtoul(text_of(row, 4), NULL, 10) & ~LS_FOREIGN_NO_ACTION) != 0;
    if (j->keys->capacity != capacity) {
        j->ids = ls_resize(j->ids, j->keys->capacity * sizeof(*j->ids));
    }
    j->ids[j->keys->count - 1] = (struct id){id_of(row), j->keys->count - 1};
}

static void add_column(void *ctx, const struct ls_own_row *row)
{
    const struct join *j = ctx;
    const unsigned long at = strtoul(text_of(row, 1), NULL, 10);
    const struct id *id =
        bsearch(&(struct id){.hash = id_of(row)}, j->ids, j->keys->count, sizeof(*id), compare_ids);
    struct ls_foreign_key *key = id != NULL ? &j->keys->at[id->key] : NULL;

    if (key == NULL || key->columns == NULL) { /* DDL has added it meanwhile, or its ID is shared */
        return;
    }
    if (at >= key->count || key->columns[at] != NULL) {
        forget_columns(key);
        return;
    }
    key->columns[at] = copy_of(text_of(row, 2));
    key->columns[key->count + at] = copy_of(text_of(row, 3));
}

/* A failure only leaves columns unknown. */
static void join_columns(struct ls_own_session *s, struct join *j)
{
    size_t unique = j->keys->count;

    qsort(j->ids, j->keys->count, sizeof(*j->ids), compare_ids);
    for (size_t i = 0; i < j->keys->count; i++) {
        if ((i > 0 && j->ids[i].hash == j->ids[i - 1].hash) ||
            (i + 1 < j->keys->count && j->ids[i].hash == j->ids[i + 1].hash)) {
            forget_columns(&j->keys->at[j->ids[i].key]);
            unique--;
        }
    }
    if (unique > 0) {
        (void)ls_own_session_query(s, COLUMNS, add_column, j);
    }
    for (struct ls_foreign_key *key = j->keys->at; key < j->keys->at + j->keys->count; key++) {
        for (size_t i = 0; key->columns != NULL && i < key->count; i++) {
            if (key->columns[i] == NULL) {
                forget_columns(key);
            }
        }
    }
}

static void remove_intermediate(struct ls_foreign_key_array *keys)
{
    for (size_t i = keys->count; i-- > 0;) {
        if (strstr(keys->at[i].child, LS_FK_INTERMEDIATE) != NULL) {
            ls_foreign_key_free(&keys->at[i]);
            keys->at[i] = keys->at[--keys->count];
        }
    }
}

unsigned ls_foreign_keys_query_all(struct ls_own_session *s, struct ls_foreign_key_array *out)
{
    struct join j = {.keys = out};
    const unsigned error = ls_own_session_query(s, KEYS, add_key, &j);

    if (error != 0) {
        ls_foreign_key_array_free(out);
    } else if (j.ids != NULL) {
        join_columns(s, &j);
        remove_intermediate(out);
    }
    free(j.ids);
    return error;
}

/* ---- one child ---- */

struct definition {
    const char *path, *schema;
    struct ls_foreign_key_array *keys;
    bool is_read, has_bad_name;
};

static const char *unquote(struct definition *d, const struct ls_lexer *name,
                           char out[LS_IDENTIFIER_SIZE])
{
    d->has_bad_name |= ls_lexer_unquote(name, out, LS_IDENTIFIER_SIZE) >= LS_IDENTIFIER_SIZE;
    return out;
}

static void add_reference(void *ctx, const struct ls_reference *r)
{
    struct definition *d = ctx;
    char schema[LS_IDENTIFIER_SIZE], name[LS_IDENTIFIER_SIZE], parent[LS_FRM_PATH_SIZE];

    if (!ls_frm_path(r->parent.db.size > 0 ? unquote(d, &r->parent.db, schema) : d->schema,
                     unquote(d, &r->parent.name, name), parent)) {
        d->has_bad_name = true;
        return;
    }
    struct ls_foreign_key *key = append(d->keys, d->path, parent, r->count);
    key->cascades = r->cascades;
    for (size_t i = 0; i < key->count; i++) {
        key->columns[i] = copy_of(unquote(d, &r->parent_columns[i], name));
        key->columns[key->count + i] = copy_of(unquote(d, &r->child_columns[i], name));
    }
}

static void read_definition(void *ctx, const struct ls_own_row *row)
{
    struct definition *d = ctx;

    d->is_read = row->count > 1 && row->values[1] != NULL &&
                 ls_references_each(row->values[1], row->lengths[1], add_reference, d);
}

unsigned ls_foreign_keys_query_child(struct ls_own_session *s, const char *path,
                                     struct ls_foreign_key_array *out)
{
    char schema[LS_IDENTIFIER_SIZE], table[LS_IDENTIFIER_SIZE];
    char query[sizeof(DEFINITION) + 2 * (2 * sizeof(table) + 3)];
    struct definition d = {.path = path, .schema = schema, .keys = out};

    if (!ls_frm_names(path, schema, table)) {
        return LS_ER_UNKNOWN_ERROR;
    }
    char *at = ls_sql_quote(stpcpy(query, DEFINITION), schema, strlen(schema));
    ls_sql_quote(stpcpy(at, "."), table, strlen(table));
    const unsigned error = ls_own_session_query(s, query, read_definition, &d);
    if (error == 0 && d.is_read && !d.has_bad_name) {
        return 0;
    }
    ls_foreign_key_array_free(out);
    if (error == LS_ER_NO_SUCH_TABLE || error == LS_ER_BAD_DB_ERROR) {
        return 0;
    }
    return error != 0 ? error : LS_ER_UNKNOWN_ERROR;
}
