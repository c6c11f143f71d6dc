/* The text says what a statement would do (clauses.h), and a query whether its table has rows that
 * it would do that to (local_sql.h). */
#include "plugin/provider/mariadb/unsafe.h"

#include "plugin/provider/mariadb/clauses.h"
#include "plugin/provider/mariadb/local_sql.h"
#include "plugin/provider/mariadb/refuse.h"
#include "plugin/provider/mariadb/rewrite.h"
#include "plugin/provider/mariadb/session.h"
#include "wsrep/base/sql.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define QUOTED_SIZE (2 * LS_TABLE_NAME_SIZE + 2)
#define QUERY_SIZE (12 * QUOTED_SIZE)
#define OF_TABLE " WHERE TABLE_SCHEMA = %s AND TABLE_NAME = %s"
#define UNREAD                                                                                     \
    " The table is locked or slow to read, so it counts as having such rows. If it has none,"      \
    " UNLOCK TABLES or retry."

/* ---- the server's own tables ---- */

/* Their rows are not replicated, so a dump of them would leave them empty on the other nodes. */
static bool is_system_table(const struct ls_table_name *n)
{
    static const char *const prefixes[] = {"time_zone", "help_"};
    static const char *const names[] = {
        "column_stats", "columns_priv", "db",           "event",
        "func",         "global_priv",  "index_stats",  "plugin",
        "proc",         "procs_priv",   "proxies_priv", "roles_mapping",
        "servers",      "table_stats",  "tables_priv",  "user"};
    bool found = false;

    for (size_t i = 0; i < sizeof(prefixes) / sizeof(prefixes[0]); i++) {
        found = found || strncmp(n->table, prefixes[i], strlen(prefixes[i])) == 0;
    }
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        found = found || strcmp(n->table, names[i]) == 0;
    }
    return found;
}

static bool drops_system_tables(const struct ls_sql_text *text, const wsrep_key_t *keys,
                                size_t count)
{
    struct ls_statement_subject subject;
    struct ls_table_name n;

    ls_statement_subject(text->at, text->len, &subject);
    bool database = strcmp(subject.kind, "DATABASE") == 0 || strcmp(subject.kind, "SCHEMA") == 0;
    for (size_t i = 0; strcmp(subject.verb, "DROP") == 0 && i < count; i++) {
        bool is_table = ls_refuse_name_of(&keys[i], &n);
        if (strcmp(n.db, "mysql") == 0 && (is_table ? is_system_table(&n) : database)) {
            return true;
        }
    }
    return false;
}

/* ---- columns that are filled ---- */

/* For sql_mode=''. */
static void quote(char out[QUOTED_SIZE], const char *name, char mark)
{
    *out++ = mark;
    for (; *name != '\0'; name++) {
        if (*name == mark || (*name == '\\' && mark != '`')) {
            *out++ = *name;
        }
        *out++ = *name;
    }
    *out++ = mark;
    *out = '\0';
}

/* A name as an identifier, and as a string. */
struct name {
    char id[QUOTED_SIZE], text[QUOTED_SIZE];
};

static struct name name_of(const char *plain)
{
    struct name n;

    quote(n.id, plain, '`');
    quote(n.text, plain, '\'');
    return n;
}

/* InnoDB reads a table in the order of its primary key, or of a unique key that serves as one. The
 * rows of other storage engines are not replicated. */
static enum ls_local_answer fills_rows(const struct ls_table_name *t, const struct ls_fill *fill,
                                       const char *column_name)
{
    const struct name db = name_of(t->db), table = name_of(t->table), column = name_of(column_name);
    char query[QUERY_SIZE];

    snprintf(
        query, sizeof(query),
        "SELECT 1 FROM information_schema.TABLES" OF_TABLE " AND ENGINE = 'InnoDB'"
        " AND NOT EXISTS (SELECT 1 FROM information_schema.COLUMNS" OF_TABLE
        " AND (%d AND COLUMN_KEY = 'PRI' OR %d AND COLUMN_NAME = %s))"
        " AND EXISTS (SELECT 1 FROM %s.%s%s%s%s) LIMIT 1",
        db.text, table.text, db.text, table.text, fill->kind >= LS_FILL_NUMBERS, fill->if_missing,
        column.text, db.id, table.id, fill->kind == LS_FILL_GAPS ? " WHERE IFNULL(" : "",
        fill->kind == LS_FILL_GAPS ? column.id : "", fill->kind == LS_FILL_GAPS ? ", 0) = 0" : "");
    return ls_local_sql_has_row(query);
}

struct inquiry {
    struct ls_table_name table;
    enum ls_unsafety result;
    char *reason;
};

static void explain(struct inquiry *q, const struct ls_fill *fill, const char *column)
{
    const char *unread = q->result == LS_MAYBE_UNSAFE ? UNREAD : "";

    if (fill->kind >= LS_FILL_NUMBERS) {
        snprintf(q->reason, LS_UNSAFE_REASON_SIZE,
                 "Table %.64s.%.64s has no primary key, so each node would number its rows in "
                 "another order.%s Make the change with `lockstepctl alter`, or add a primary key "
                 "first: see `lockstepctl doctor --key-sql`",
                 q->table.db, q->table.table, unread);
    } else {
        snprintf(q->reason, LS_UNSAFE_REASON_SIZE,
                 "Each node would fill column %.40s of %.40s.%.40s with other values from %s%s.%s "
                 "Make the change with `lockstepctl alter`; or add the column without a default, "
                 "UPDATE the rows, and then set the default",
                 column, q->table.db, q->table.table, fill->source,
                 fill->kind == LS_FILL_TIME ? " under secure_timestamp" : "", unread);
    }
}

static bool examine_fill(void *ctx, const struct ls_fill *fill)
{
    struct inquiry *q = ctx;
    char column[LS_TABLE_NAME_SIZE];

    if (fill->kind == LS_FILL_TIME && ls_session_shares_time()) {
        return true;
    }
    (void)ls_sql_unquote(fill->column, fill->column_len, LS_SQL_BACKSLASH_PLAIN, column,
                         sizeof(column));
    enum ls_local_answer answer = fills_rows(&q->table, fill, column);
    if (answer == LS_LOCAL_NO) {
        q->result = LS_SAFE_NOW;
        return true;
    }
    q->result = answer == LS_LOCAL_YES ? LS_UNSAFE : LS_MAYBE_UNSAFE;
    explain(q, fill, column);
    return false;
}

static enum ls_unsafety examine(const struct ls_sql_text *text, const wsrep_key_t *keys,
                                size_t count, char reason[LS_UNSAFE_REASON_SIZE])
{
    const enum ls_command command = ls_session_command();
    struct inquiry q = {.result = LS_SAFE, .reason = reason};

    if (command == LS_COMMAND_PLAIN && drops_system_tables(text, keys, count)) {
        snprintf(reason, LS_UNSAFE_REASON_SIZE,
                 "The rows of the mysql schema are not replicated, so restoring it would leave the "
                 "other nodes without accounts. Dump with --ignore-database=mysql, or restore this "
                 "dump without that schema: "
                 "awk '/^(USE|CREATE DATABASE|..!40000 DROP DATABASE) /{m=/`mysql`/} !m' FILE | "
                 "mariadb. "
                 "For accounts, see \"Dump and restore with SQL\" in the manual");
        return LS_UNSAFE;
    }
    if ((command == LS_COMMAND_CREATE_TABLE || command == LS_COMMAND_ALTER_TABLE) &&
        ls_clauses_have_parameter(text)) {
        snprintf(reason, LS_UNSAFE_REASON_SIZE,
                 "The server replicates this statement without the values of its parameters, so it "
                 "would fail on the other nodes. Write the values into its text");
        return LS_UNSAFE;
    }
    /* The first key is the table's new name, in case the statement renames it. */
    if (command == LS_COMMAND_ALTER_TABLE && count > 0 &&
        ls_refuse_name_of(&keys[count > 1 ? 1 : 0], &q.table)) {
        ls_clauses_each_fill(text, examine_fill, &q);
    }
    return q.result;
}

enum ls_unsafety ls_unsafe_examine(const wsrep_key_t *keys, size_t count, const wsrep_buf_t *events,
                                   char reason[LS_UNSAFE_REASON_SIZE])
{
    struct ls_rewrite_query query;

    if (!ls_rewrite_read(events->ptr, events->len, &query)) {
        return LS_SAFE;
    }
    enum ls_unsafety result = examine(&query.text, keys, count, reason);
    free(query.memory);
    return result;
}
