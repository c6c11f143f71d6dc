/* See remote_tables.h. */
#include "plugin/ctl/archive/rebuild/remote_tables.h"

#include "plugin/sql/statement.h"

#define NAME_IN_CHARSET                                                                            \
    "CONVERT(CONVERT(_binary'%s' USING `%s`) USING utf8mb3) COLLATE utf8mb3_general_ci"

/* The server reads ENGINE from the definition, without opening the table. */
enum ls_rc ls_remote_table_is_truncated(struct ls_ctl_node *n, const struct ls_statement *st,
                                        const char *db, int collation, bool *out,
                                        struct ls_error *err)
{
    struct ls_table_name name = {0};
    bool names_db = st->object.db.size > 0;

    *out = false;
    if (st->verb != LS_VERB_TRUNCATE || st->object.name.size == 0) {
        return LS_OK;
    }
    if (names_db) {
        (void)ls_lexer_unquote(&st->object.db, name.db, sizeof(name.db));
    }
    (void)ls_lexer_unquote(&st->object.name, name.table, sizeof(name.table));
    LS_AUTO char *charset = ls_ctl_value(n,
                                         "SELECT COALESCE(MAX(CHARACTER_SET_NAME), 'utf8mb3')"
                                         " FROM information_schema.COLLATIONS WHERE ID = %d",
                                         collation);
    LS_TRY(ls_check_query(charset != NULL, n, err));
    json_auto_t *found = ls_ctl_rows(
        n,
        "SELECT ENGINE FROM information_schema.TABLES WHERE TABLE_SCHEMA = " NAME_IN_CHARSET
        " AND TABLE_NAME = " NAME_IN_CHARSET " AND ENGINE IN ('FEDERATED', 'SPIDER', 'CONNECT')",
        names_db ? name.db : db, names_db ? charset : "utf8mb3", name.table, charset);
    *out = json_array_size(found) > 0;
    return ls_check_query(found != NULL, n, err);
}
