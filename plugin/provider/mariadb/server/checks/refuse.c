/* Makes the server's checks of LOCK TABLES and DEFINER before a statement is ordered. The kind of
 * statement comes from its text, and its tables from its certification keys. */
#include "plugin/provider/mariadb/server/checks/refuse.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/server/constants.h"
#include "plugin/sql/statement.h"

#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

/* How the session has locked a table. */
enum lock {
    UNKNOWN = 1 << 0, /* it cannot be read from this server */
    UNLOCKED = 1 << 1,
    READ = 1 << 2,
    WRITE_ALIAS = 1 << 3, /* under another name only */
    WRITE_TWICE = 1 << 4, /* under its name and another one; either of them may be READ */
    WRITE = 1 << 5,
};

/* The alias is the one String in a TABLE, and is recognised by its character set. */
static bool find_alias(const struct ls_server_table *table, struct ls_server_string *alias)
{
    for (size_t i = 0; i < LS_TABLE_ALIAS_WITHIN; i++) {
        memcpy(alias, (const char *)table + i * sizeof(void *), sizeof(*alias));
        if (alias->charset == *ls_symbols.alias_charset) {
            return alias->bytes != NULL;
        }
    }
    return false;
}

static enum lock lock_of(const struct ls_table_name *n)
{
    const struct ls_symbols *s = &ls_symbols;
    size_t instances = 0;
    bool by_name = false;
    int error = 0;

    if (s->find_write_locked == NULL || s->find_locked == NULL || s->alias_charset == NULL) {
        return UNKNOWN;
    }
    struct ls_server_table *t =
        s->find_write_locked(ls_server_connection(), n->db, n->table, &error);
    if (t == NULL) {
        return error == LS_ER_TABLE_NOT_LOCKED_FOR_WRITE ? READ : UNLOCKED;
    }
    for (; t != NULL; t = s->find_locked(t->next, n->db, n->table)) {
        struct ls_server_string alias;
        if (!find_alias(t, &alias)) {
            return UNKNOWN;
        }
        by_name = by_name || (alias.length == strlen(n->table) &&
                              strncasecmp(alias.bytes, n->table, alias.length) == 0);
        instances++;
    }
    if (!by_name) {
        return WRITE_ALIAS;
    }
    return instances == 1 ? WRITE : WRITE_TWICE;
}

bool ls_refuse_name_of(const wsrep_key_t *key, struct ls_table_name *out)
{
    char *names[] = {out->db, out->table};

    out->db[0] = out->table[0] = '\0';
    for (size_t i = 0; i < key->key_parts_num && i < 2; i++) {
        const wsrep_buf_t *part = &key->key_parts[i];
        if (part->len > 0) {
            snprintf(names[i], LS_TABLE_NAME_SIZE, "%.*s", (int)part->len, (const char *)part->ptr);
        }
    }
    return out->db[0] != '\0' && out->table[0] != '\0';
}

/* enough: a set of enum lock. */
static bool lacks_lock(const struct ls_table_name *n, unsigned enough,
                       char reason[LS_REFUSE_REASON_SIZE])
{
    if ((lock_of(n) & enough) != 0) {
        return false;
    }
    snprintf(reason, LS_REFUSE_REASON_SIZE,
             "Under LOCK TABLES this statement needs table '%s.%s' locked WRITE, without an alias. "
             "Lock it so, or UNLOCK TABLES first",
             n->db, n->table);
    return true;
}

/* Checks the first `tables` tables among the keys. */
static bool lacks_locks(const wsrep_key_t *keys, size_t count, size_t tables, unsigned enough,
                        char reason[LS_REFUSE_REASON_SIZE])
{
    struct ls_table_name n;

    for (size_t i = 0; i < count && tables > 0; i++) {
        if (ls_refuse_name_of(&keys[i], &n)) {
            if (lacks_lock(&n, enough, reason)) {
                return true;
            }
            tables--;
        }
    }
    return false;
}

static bool conflicts_with_locks(const struct ls_server_text *text, const wsrep_key_t *keys,
                                 size_t count, char reason[LS_REFUSE_REASON_SIZE])
{
    /* If the locks cannot be read, the statements of a dump must still pass. */
    const unsigned by_name = WRITE | WRITE_TWICE | UNKNOWN;
    const size_t new_name = count > 1 ? 1 : 0; /* ALTER TABLE's first key, in case it renames */
    const size_t opened = ls_statement_opens_others(text->str, text->length) ? count : 1;

    switch (ls_statement_locks(text->str, text->length)) {
    case LS_LOCKS_ANY:
        return false;
    case LS_LOCKS_CREATED_BY_NAME:
        return lacks_locks(keys, count, opened, WRITE, reason);
    case LS_LOCKS_ALTERED_BY_NAME:
        return lacks_locks(keys + new_name, count - new_name, opened, by_name, reason);
    case LS_LOCKS_FIRST_BY_NAME:
        return lacks_locks(keys, count, 1, by_name, reason);
    case LS_LOCKS_FIRST:
        return lacks_locks(keys, count, 1, by_name | WRITE_ALIAS, reason);
    case LS_LOCKS_NONE_FOR_READ:
        return lacks_locks(keys, count, count, ~(unsigned)READ, reason);
    case LS_LOCKS_SERVERS:
        return lacks_lock(&(struct ls_table_name){"mysql", "servers"}, WRITE, reason);
    case LS_LOCKS_PLUGINS:
        return lacks_lock(&(struct ls_table_name){"mysql", "plugin"}, WRITE, reason);
    case LS_LOCKS_FORBIDDEN:
        break;
    }
    snprintf(reason, LS_REFUSE_REASON_SIZE,
             "This statement is not possible under LOCK TABLES: UNLOCK TABLES first");
    return true;
}

/* The maintenance of partitions reports a missing lock as a row, so holding it does not help. */
bool ls_refuse_lacks_lock(const wsrep_key_t *keys, size_t count, bool held,
                          char reason[LS_REFUSE_REASON_SIZE])
{
    const struct ls_server_text *text = ls_session_text();

    return text != NULL && ls_server_holds_table_locks() &&
           (!held || ls_statement_maintains_partitions(text->str, text->length)) &&
           conflicts_with_locks(text, keys, count, reason);
}

bool ls_refuse_definer(void)
{
    const struct ls_server_text *text = ls_session_text();

    return text != NULL && ls_symbols.refuses_definer != NULL &&
           ls_statement_names_definer(text->str, text->length) &&
           ls_symbols.refuses_definer(ls_server_connection());
}

bool ls_refuse_exchanges(void)
{
    const struct ls_server_text *text = ls_session_text();

    return text == NULL || ls_statement_exchanges(text->str, text->length);
}

bool ls_refuse_names_sequence(void)
{
    const struct ls_server_text *text = ls_session_text();

    return text == NULL || ls_statement_names_sequence(text->str, text->length);
}

bool ls_refuse_has_write_lock(const struct ls_table_name *n)
{
    return ls_server_holds_table_locks() && lock_of(n) == WRITE;
}

/* Whether the session is known to have all these privileges on the database, or globally for NULL.
 */
static bool has_privileges(unsigned long long privileges, const char *db)
{
    const struct ls_symbols *s = &ls_symbols;
    void *connection =
        s->lacks_access != NULL && s->swap_stage != NULL ? ls_server_connection() : NULL;
    struct ls_server_stage stage = {};

    if (connection == NULL) {
        return false;
    }
    /* The check changes the state in the process list. */
    s->swap_stage(connection, NULL, &stage, __func__, __FILE__, __LINE__);
    const bool lacks = s->lacks_access(connection, privileges, db, NULL, NULL, true, true);
    s->swap_stage(connection, &stage, NULL, __func__, __FILE__, __LINE__);
    return !lacks;
}

bool ls_refuse_may_alter(const char *db)
{
    return has_privileges(LS_ALTER_ACL, db);
}

bool ls_refuse_spares_session(void)
{
    return ls_session_uses_grant_tables() &&
           has_privileges(
               LS_TABLE_ACLS | LS_EXECUTE_ACL | LS_ALTER_PROC_ACL | LS_READ_ONLY_ADMIN_ACL, NULL);
}

/* SELECT suffices for a parent. A session keeps its own copy of its global privileges and of those
 * on its default database, so no REVOKE can change the answer before the statement's turn. */
static bool may_read_default_database(void)
{
    void *connection = ls_symbols.current_db != NULL ? ls_server_connection() : NULL;
    const struct ls_server_text *db = connection != NULL ? ls_symbols.current_db(connection) : NULL;

    return db != NULL && db->str != NULL && db->length > 0 &&
           has_privileges(LS_SELECT_ACL, db->str);
}

bool ls_refuse_checks_other_table(void)
{
    const struct ls_server_text *text = ls_session_text();

    return text == NULL || (ls_statement_checks_other_table(text->str, text->length) &&
                            !(ls_statement_checks_only_near_parents(text->str, text->length) &&
                              may_read_default_database()));
}

bool ls_refuse_may_be_like(void)
{
    const struct ls_server_text *text = ls_session_text();

    return text == NULL || ls_statement_may_be_like(text->str, text->length);
}
