/* Reads InnoDB's dictionary, and lets the server decode its names. */
#include "plugin/provider/mariadb/server/schema/fulltext_tables.h"

#include "plugin/provider/mariadb/server/schema/foreign_key_list.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"

#include <stdlib.h>

#define DECODED(part)                                                                              \
    "REPLACE(CONVERT(CONVERT(BINARY SUBSTRING_INDEX(NAME, '/', " part ") USING filename) "         \
    "USING utf8mb4), '`', '``')"
#define QUOTED "CONCAT('`', " DECODED("1") ", '`.`', " DECODED("-1") ", '`')"
#define QUERY                                                                                      \
    "SELECT TABLE_ID, NAME, " QUOTED " FROM information_schema.INNODB_SYS_TABLES WHERE TABLE_ID "  \
    "IN (SELECT TABLE_ID FROM information_schema.INNODB_SYS_INDEXES WHERE TYPE & 32) ORDER BY "    \
    "NAME"

struct call {
    ls_fulltext_table_fn *fn;
    void *ctx;
};

static void pass_row(void *ctx, const struct ls_own_row *row)
{
    const struct call *c = ctx;

    if (row->count == 3 && row->values[0] != NULL && row->values[1] != NULL) {
        const struct ls_fulltext_table table = {.id = strtoull(row->values[0], NULL, 10),
                                                .name = ls_foreign_keys_name(row->values[1]),
                                                .path = row->values[1],
                                                .quoted =
                                                    row->values[row->values[2] != NULL ? 2 : 1]};
        c->fn(c->ctx, &table);
    }
}

unsigned ls_fulltext_tables_each(ls_fulltext_table_fn *fn, void *ctx)
{
    struct call c = {fn, ctx};

    return ls_local_sql_ask(QUERY, LS_HURRIED, pass_row, &c);
}
