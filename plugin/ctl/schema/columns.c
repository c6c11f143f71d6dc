/* See columns.h. */
#include "plugin/ctl/schema/columns.h"

#include "wsrep/base/alloc.h"

#include <string.h>

static struct ls_table_column parse(const json_t *row)
{
    const char *extra = ls_ctl_json_get(row, "EXTRA");
    struct ls_table_column c = {
        .name = ls_ctl_json_get(row, "COLUMN_NAME"),
        .folded = ls_ctl_json_get(row, "folded"),
        .type = ls_ctl_json_get(row, "DATA_TYPE"),
        .full_type = ls_ctl_json_get(row, "COLUMN_TYPE"),
        .charset = ls_ctl_json_get(row, "CHARACTER_SET_NAME"),
        .collation = ls_ctl_json_get(row, "COLLATION_NAME"),
        .default_value = ls_ctl_json_get(row, "COLUMN_DEFAULT"),
        .expression = ls_ctl_json_get(row, "GENERATION_EXPRESSION"),
        .characters = ls_ctl_json_number(row, "CHARACTER_MAXIMUM_LENGTH", 0),
        .bytes = ls_ctl_json_number(row, "CHARACTER_OCTET_LENGTH", 0),
        .digits = ls_ctl_json_number(row, "NUMERIC_PRECISION", 0),
        .scale = ls_ctl_json_number(row, "NUMERIC_SCALE", 0),
        .fraction = ls_ctl_json_number(row, "DATETIME_PRECISION", 0),
        .nullable = ls_ctl_json_is(row, "IS_NULLABLE", "YES"),
        .generated = ls_ctl_json_is(row, "IS_GENERATED", "ALWAYS"),
        .starts_period = ls_ctl_json_is(row, "GENERATION_EXPRESSION", "ROW START"),
        .ends_period = ls_ctl_json_is(row, "GENERATION_EXPRESSION", "ROW END"),
        .is_timestamp = ls_ctl_json_is(row, "DATA_TYPE", "timestamp"),
        .in_key = ls_ctl_json_is(row, "COLUMN_KEY", "PRI"),
        .is_auto_increment = strcasestr(extra, "auto_increment") != NULL,
        .invisible = strcasestr(extra, "INVISIBLE") != NULL,
        .follows_update = strcasestr(extra, "on update") != NULL,
        .enum_values = ls_ctl_json_is(row, "DATA_TYPE", "enum"),
    };

    c.stored_expression = strstr(extra, "STORED") != NULL ? c.expression : "";
    c.stored = strstr(extra, "VIRTUAL") == NULL && !c.starts_period && !c.ends_period;
    c.is_unsigned = strstr(c.full_type, " unsigned") != NULL;
    c.by_bytes = strcmp(c.type, "char") == 0 &&
                 (strstr(c.collation, "_nopad_") != NULL || strstr(c.collation, "_0900_") != NULL);
    for (const char *at = c.full_type; c.enum_values > 0 && *at != '\0'; at++) {
        c.enum_values += *at == ',';
    }
    return c;
}

bool ls_columns_take(json_t *rows, struct ls_columns *out)
{
    size_t count = json_array_size(rows);

    *out = (struct ls_columns){ls_alloc((count + 1) * sizeof(*out->at)), count, rows};
    for (size_t i = 0; i < count; i++) {
        out->at[i] = parse(json_array_get(rows, i));
        out->at[i].all = out;
    }
    return rows != NULL;
}

bool ls_columns_read(struct ls_ctl_node *n, const char *db, const char *table,
                     struct ls_columns *out)
{
    return ls_columns_take(ls_ctl_rows(n, LS_COLUMNS_QUERY, db, table), out);
}

void ls_columns_free(struct ls_columns *c)
{
    free(c->at);
    json_decref(c->rows);
    *c = (struct ls_columns){};
}

void ls_columns_add_implicit_period(struct ls_columns *c)
{
    json_t *rows = json_copy(c->rows);

    for (int i = 0; i < 2; i++) {
        json_array_append_new(rows,
                              json_pack("{s:s, s:s, s:i, s:s}", "COLUMN_NAME",
                                        i == 0 ? "row_start" : "row_end", "DATA_TYPE", "timestamp",
                                        "DATETIME_PRECISION", 6, "IS_GENERATED", "ALWAYS"));
    }
    ls_columns_free(c);
    ls_columns_take(rows, c);
}

const struct ls_table_column *ls_column_at(const struct ls_columns *c, size_t place)
{
    return c != NULL && place < c->count ? &c->at[place] : NULL;
}

const struct ls_table_column *ls_column_named(const struct ls_columns *c, const char *name)
{
    for (size_t i = 0; c != NULL && i < c->count; i++) {
        if (strcmp(c->at[i].name, name) == 0) {
            return &c->at[i];
        }
    }
    return NULL;
}

bool ls_is_among(const char *word, const char *list)
{
    size_t size = strlen(word);

    for (const char *at = list; size > 0 && (at = strstr(at, word)) != NULL; at++) {
        if ((at == list || at[-1] == ' ') && strcspn(at, " ") == size) {
            return true;
        }
    }
    return false;
}
