/* The server does the comparing, so a value that is decoded wrongly can only cause a conflict. */
#include "plugin/ctl/archive/history/row_match.h"

#include "plugin/binlog/values.h"
#include "plugin/ctl/archive/history/describe.h"
#include "plugin/ctl/os/x509.h"

constexpr size_t DIGEST_FROM_BYTES = 4096; /* keeps the query below max_allowed_packet */

static void compare_bytes(struct ls_ctl_buf *b, const struct ls_column *type, struct ls_value v,
                          const struct ls_table_column *column, bool exact)
{
    const char *name = column->name, *charset = column->charset;
    LS_AUTO_BUF struct ls_ctl_buf bytes = {};

    ls_describe_bytes(&bytes, type, v, column);
    if (exact && bytes.size >= DIGEST_FROM_BYTES) {
        uint8_t digest[LS_X509_DIGEST_SIZE];

        ls_x509_digest(bytes.text, bytes.size, digest);
        ls_ctl_buf_sql(b, " AND UNHEX(SHA2(`%s`, 256)) = ", name);
        ls_ctl_buf_hex(b, digest, sizeof(digest));
    } else {
        ls_ctl_buf_sql(b, exact ? " AND CAST(`%s` AS BINARY) = " : " AND `%s` = ", name);
        if (!exact && charset[0] != '\0') {
            ls_ctl_buf_add(b, "_%s ", charset);
        }
        ls_ctl_buf_hex(b, bytes.text, bytes.size);
    }
}

/* exact: byte for byte. Otherwise as the index compares, and so that it can be used. */
static void compare_value(struct ls_ctl_buf *b, const struct ls_column *type, struct ls_value v,
                          const struct ls_table_column *column, bool exact)
{
    const char *name = column->name;
    enum ls_value_class class = ls_column_class(type);
    const char *cast = class == LS_CLASS_TIME                                 ? "BINARY"
                       : class == LS_CLASS_BITS || type->type == LS_TYPE_YEAR ? "UNSIGNED"
                                                                              : NULL;
    char text[LS_VALUE_TEXT_SIZE];

    if (v.state != LS_VALUE_SET) { /* IS NULL is also true of a zero date */
        ls_ctl_buf_sql(b, " AND `%s` <=> NULL", name);
        return;
    }
    if (class == LS_CLASS_BYTES) {
        compare_bytes(b, type, v, column, exact);
        return;
    }
    if (exact && cast != NULL) {
        ls_ctl_buf_sql(b, " AND CAST(`%s` AS %s) = ", name, cast);
    } else {
        ls_ctl_buf_sql(b, " AND `%s` = ", name);
    }
    ls_value_format(type, &v, column->is_unsigned, text);
    ls_ctl_buf_add(b, class == LS_CLASS_TIME ? "'%s'" : "%s", text);
}

void ls_row_match_add(struct ls_ctl_buf *b, const struct ls_columns *columns,
                      const struct ls_table_map *map, const struct ls_value *values,
                      const bool *exact)
{
    const struct ls_table_column *column;

    ls_ctl_buf_add(b, " OR (1");
    for (size_t i = 0; (column = ls_column_at(columns, i)) != NULL; i++) {
        if (column->in_key && !column->generated) {
            compare_value(b, &map->columns[i], values[i], column, false);
        }
        if (exact[i] && !column->generated) {
            compare_value(b, &map->columns[i], values[i], column, true);
        }
    }
    ls_ctl_buf_add(b, ")");
}
