/* A repetition is forbidden as the server does it for CREATE TABLE ... SELECT: the statement's
 * retries are used up. */
#include "plugin/provider/mariadb/hooks/autocommit_retry.h"

#include "plugin/provider/mariadb/formats/trigger_file.h"
#include "plugin/provider/mariadb/hooks/failed_statement.h"
#include "plugin/provider/mariadb/hooks/handler.h"
#include "plugin/provider/mariadb/hooks/parsed.h"
#include "plugin/provider/mariadb/hooks/read_session.h"
#include "plugin/provider/mariadb/server/abi/connection_fields.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/session/first_attempt.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/sql/nested_sql.h"

#include "plugin/sql/traceless.h"
#include "wsrep/os/file.h"

#include <limits.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- writes that leave no trace ---- */

/* Applies the rule of plugin/sql/traceless.h to the statement of this thread's connection, with
 * the definitions of its tables and their triggers.
 *
 * Looks up each name once, in the session's temporary tables and in the data directory. */

constexpr size_t TEXT_MAX = (size_t)16 << 20;
constexpr size_t FILE_MAX = (size_t)1 << 20;
constexpr size_t NAMES_MAX = 1024;

/* The names that were met, in their order. Those of a table's triggers are added when it is read.
 */
struct names {
    struct ls_table_name list[NAMES_MAX];
    size_t count;
    const char *trigger_db; /* NULL: the names are the statement's own */
};

static bool add_name(void *ctx, const struct ls_sql_name *name)
{
    struct names *names = ctx;
    struct ls_sql_name whole = *name;
    struct ls_table_name table;

    if (whole.db.size == 0 && names->trigger_db != NULL) {
        whole.db = (struct ls_lexer){.at = names->trigger_db, .size = strlen(names->trigger_db)};
    }
    if (whole.name.size == 0) { /* as in "t.*" */
        return true;
    }
    if (!ls_statement_session_resolve(&whole, &table)) { /* no default database, so no table */
        return true;
    }
    for (size_t i = 0; i < names->count; i++) {
        if (strcmp(names->list[i].table, table.table) == 0 &&
            strcmp(names->list[i].db, table.db) == 0) {
            return true;
        }
    }
    if (names->count == NAMES_MAX) {
        return false;
    }
    names->list[names->count++] = table;
    return true;
}

static bool is_traceless_trigger(void *names, const struct ls_sql_text *definition)
{
    return ls_trigger_is_traceless(definition, &(struct ls_name_judge){add_name, names});
}

/* Reads a file of the table, for free(). *out is NULL if there is none. False: that is unknown. */
static bool load(const struct ls_table_name *table, const char *suffix, char **out, size_t *size)
{
    char name[LS_FRM_PATH_SIZE], path[PATH_MAX];
    struct ls_error err = {};

    *out = NULL;
    if (!ls_frm_path(table->db, table->table, name) ||
        snprintf(path, sizeof(path), "%s/%s%s", ls_symbols.data_dir, name, suffix) >=
            (int)sizeof(path)) {
        return false;
    }
    const enum ls_rc rc = ls_file_read_small(path, FILE_MAX, out, size, &err);
    return rc == LS_OK || rc == LS_E_NOTFOUND;
}

/* A view is no table to ls_frm_parse(). The server allows a column's default no other ways than
 * these two to set or read what an attempt leaves in its connection. */
static bool is_safe_table(const char *bytes, size_t size)
{
    struct ls_frm frm;

    return ls_frm_parse(bytes, size, 0, &frm) &&
           (frm.traits & (LS_TRAIT_INNODB | LS_TRAIT_SEQUENCE)) == LS_TRAIT_INNODB &&
           memmem(bytes, size, ":=", strlen(":=")) == NULL &&
           memmem(bytes, size, "lastval(", strlen("lastval(")) == NULL;
}

static bool is_safe(struct names *names, const struct ls_table_name *table)
{
    char *frm = NULL, *triggers = NULL;
    size_t size = 0;

    names->trigger_db = table->db;
    const bool is =
        !ls_statement_session_is_temporary(table) && load(table, ".frm", &frm, &size) &&
        (frm == NULL || is_safe_table(frm, size)) && load(table, ".TRG", &triggers, &size) &&
        (triggers == NULL || ls_trigger_file_all(triggers, is_traceless_trigger, names));
    free(frm);
    free(triggers);
    return is;
}

static bool can_look_up(void)
{
    return ls_symbols.data_dir != NULL && ls_symbols.find_temporary != NULL &&
           ls_symbols.lower_case_names != NULL && ls_symbols.convert != NULL &&
           ls_symbols.client_charset != NULL && ls_symbols.utf8mb3 != NULL;
}

/* Whether the statement is a traceless write, and each name in it and in the triggers that it may
 * fire is an InnoDB table or no table at all. It reads files. */
static bool write_is_traceless(void)
{
    struct ls_sql_text text = ls_statement_session_text();
    struct names *names = text.len <= TEXT_MAX && can_look_up() ? malloc(sizeof(*names)) : NULL;

    if (names == NULL) {
        return false;
    }
    char *utf8 = ls_nested_to_utf8(text.at, text.len, &text.len);
    text.at = utf8;
    names->count = 0;
    names->trigger_db = NULL;
    bool is = ls_write_is_traceless(&text, &(struct ls_name_judge){add_name, names});
    for (size_t i = 0; is && i < names->count; i++) {
        is = is_safe(names, &names->list[i]);
    }
    free(utf8);
    free(names);
    return is;
}

/* ---- the repetition ---- */

/* Whether the first attempt has used up no setting of its session (first_attempt.h). A failed
 * statement without such a record has not come as far as InnoDB. */
static bool has_kept_its_settings(void)
{
    const struct ls_first_attempt *attempt = ls_first_attempt();

    return ls_failed_statement_sees_rollbacks() && ls_handler_is_hooked() &&
           (attempt != NULL ? attempt->is_self_contained : ls_session_error() != 0);
}

/* The server would repeat the client's own statement, not the one that EXECUTE or CALL runs. */
static bool has_left_no_trace(void *connection)
{
    const struct ls_parsed *p = ls_parsed_find(connection);

    return p != NULL && ls_parsed_is_outermost(p, connection) &&
           (ls_read_session_takes_locks() || (has_kept_its_settings() && write_is_traceless()));
}

void ls_autocommit_retry_decide(void)
{
    void *connection = ls_server_connection();
    const int *error = ls_connection_pending_error(connection);
    unsigned long *retries = ls_connection_retries(connection);
    uint64_t *last_insert_id = ls_connection_last_insert_id(connection);

    if (error == NULL || *error != LS_PENDING_DEADLOCK || retries == NULL ||
        !ls_server_executes_query()) {
        return;
    }
    if (last_insert_id == NULL || !has_left_no_trace(connection)) {
        *retries = ULONG_MAX;
    } else if (ls_first_attempt() != NULL) {
        *last_insert_id = ls_first_attempt()->last_insert_id;
    }
}
