/* The keys name the statement's tables in the order of its text. */
#include "plugin/provider/mariadb/server/checks/temporary.h"

#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/public_session.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/server/constants.h"
#include "plugin/sql/statement.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t NAMES_SIZE = 2 * LS_TABLE_NAME_SIZE;

/* The database and the table, each with its NUL, as the server looks them up. Returns the size; 0:
 * the key names no table. */
static size_t names_of(const wsrep_key_t *key, char out[NAMES_SIZE])
{
    size_t size = 0;

    for (size_t i = 0; key->key_parts_num >= 2 && i < 2; i++) {
        const wsrep_buf_t *part = &key->key_parts[i];
        if (part->len == 0) {
            return 0;
        }
        snprintf(out + size, LS_TABLE_NAME_SIZE, "%.*s", (int)part->len, (const char *)part->ptr);
        size += strlen(out + size) + 1;
    }
    return size;
}

static bool is_temporary(const wsrep_key_t *key)
{
    char names[NAMES_SIZE];
    const size_t size = names_of(key, names);

    if (size > 0 && ls_symbols.find_temporary == NULL) {
        return ls_public_session_is_temporary(names, names + strlen(names) + 1);
    }
    return size > 0 &&
           ls_symbols.find_temporary(ls_server_connection(), names, (unsigned)size) != NULL;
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
    char first[NAMES_SIZE], second[NAMES_SIZE];
    const size_t size = names_of(a, first);

    return size == names_of(b, second) && memcmp(first, second, size) == 0;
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

/* The keys of DML include its functions' tables, and do not show which ones are written. That of a
 * derived table names none. */
static bool has_only_temporary(const wsrep_key_t *keys, size_t count)
{
    char names[NAMES_SIZE];

    while (count > 0 &&
           (names_of(&keys[count - 1], names) == 0 || is_temporary(&keys[count - 1]))) {
        count--;
    }
    return count == 0;
}

enum ls_temporary_use ls_temporary_use_of(const wsrep_key_t *keys, size_t count)
{
    const struct ls_server_text *text = ls_session_text();
    const enum ls_command command = ls_session_command();

    if (text == NULL || !has_temporary(keys, count)) {
        return LS_TEMPORARY_NONE;
    }
    if (command == LS_COMMAND_RENAME_TABLE) {
        return use_of_rename(keys, count / 2);
    }
    if (command == LS_COMMAND_ROWS && has_only_temporary(keys, count)) {
        return LS_TEMPORARY_ONLY;
    }
    /* The server leaves them out of DROP TABLE, but not of DROP SEQUENCE. */
    const bool mixed =
        command == LS_COMMAND_ROWS ||
        (command == LS_COMMAND_ALTER_TABLE && alters_with_temporary(keys, count, text)) ||
        (command == LS_COMMAND_OTHER && ls_statement_drops_tables(text->str, text->length));
    return mixed ? LS_TEMPORARY_MIXED : LS_TEMPORARY_NONE;
}

bool ls_temporary_is_sent_in_part(const void *events, size_t size)
{
    struct ls_rewrite_query query;

    if (!ls_session_creates_table() || !ls_rewrite_has_prelude(events, size) ||
        !ls_rewrite_read(events, size, &query)) {
        return false;
    }
    free(query.memory);
    return (query.text.sql_mode & LS_MODES_THAT_OMIT) != 0;
}
