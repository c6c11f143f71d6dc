/* The keys name the statement's tables in the order of its text. */
#include "plugin/provider/mariadb/temporary.h"

#include "plugin/provider/mariadb/refuse.h"
#include "plugin/provider/mariadb/server.h"
#include "plugin/provider/mariadb/session.h"
#include "plugin/provider/mariadb/symbols.h"

#include <string.h>

static bool is_temporary(const wsrep_key_t *key)
{
    struct ls_table_name n;
    char both[sizeof(n)];

    if (!ls_refuse_name_of(key, &n)) {
        return false;
    }
    const char *end = stpcpy(stpcpy(both, n.db) + 1, n.table) + 1;
    return ls_symbols.find_temporary(ls_server_connection(), both, (unsigned)(end - both)) != NULL;
}

static bool has_temporary(const wsrep_key_t *keys, size_t count)
{
    while (count > 0 && !is_temporary(&keys[count - 1])) {
        count--;
    }
    return count > 0;
}

static bool is_same(const wsrep_key_t *a, const wsrep_key_t *b)
{
    struct ls_table_name first, second;

    return ls_refuse_name_of(a, &first) && ls_refuse_name_of(b, &second) &&
           strcmp(first.db, second.db) == 0 && strcmp(first.table, second.table) == 0;
}

/* The old name of a pair may be the new one of an earlier pair. */
static bool renames_temporary(const wsrep_key_t *keys, size_t pair)
{
    const wsrep_key_t *name = &keys[2 * pair];

    while (pair-- > 0) {
        if (is_same(name, &keys[2 * pair + 1])) {
            name = &keys[2 * pair];
        } else if (is_same(name, &keys[2 * pair])) {
            return false;
        }
    }
    return is_temporary(name);
}

static enum ls_temporary_use use_of_rename(const wsrep_key_t *keys, size_t pairs)
{
    size_t temporary = 0;

    for (size_t i = 0; i < pairs; i++) {
        temporary += renames_temporary(keys, i);
    }
    return temporary == 0       ? LS_TEMPORARY_NONE
           : temporary == pairs ? LS_TEMPORARY_ONLY
                                : LS_TEMPORARY_MIXED;
}

/* Its first key is its new name. A foreign key's parent is never a temporary table. */
static bool alters_with_temporary(const wsrep_key_t *keys, size_t count,
                                  const struct ls_server_text *text)
{
    return has_temporary(keys + 1, count - 1) &&
           (ls_statement_exchanges(text->str, text->length) ||
            (ls_statement_checks_other_table(text->str, text->length) &&
             !ls_statement_names_parent(text->str, text->length)));
}

enum ls_temporary_use ls_temporary_use_of(const wsrep_key_t *keys, size_t count)
{
    const struct ls_server_text *text = ls_session_text();
    const enum ls_command command = ls_session_command();

    if (text == NULL || ls_symbols.find_temporary == NULL || !has_temporary(keys, count)) {
        return LS_TEMPORARY_NONE;
    }
    if (command == LS_COMMAND_RENAME_TABLE) {
        return use_of_rename(keys, count / 2);
    }
    /* The server leaves them out of DROP TABLE, but not of DROP SEQUENCE. */
    const bool mixed =
        command == LS_COMMAND_ROWS ||
        (command == LS_COMMAND_ALTER_TABLE && alters_with_temporary(keys, count, text)) ||
        (command == LS_COMMAND_OTHER && ls_statement_drops_tables(text->str, text->length));
    return mixed ? LS_TEMPORARY_MIXED : LS_TEMPORARY_NONE;
}
