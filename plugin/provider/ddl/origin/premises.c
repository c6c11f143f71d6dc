/* See premises.h. */
#include "plugin/provider/ddl/origin/premises.h"

#include "plugin/provider/ddl/unread_views.h"
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/checks/refuse.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/schema/objects.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/mariadb/server/sql/nested_sql.h"
#include "plugin/sql/rewrite.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define REFUSED "Refused, and no node has changed. "
#define QUERY_SIZE (4 * LS_SQL_LITERAL_SIZE + 128)

static void note_row(void *has_row, const struct ls_own_row *row)
{
    *(bool *)has_row = true;
}

/* Without an answer the statement runs, and a vote finds out whether it should have. */
static bool finds_nothing(const char *query)
{
    bool has_row = false;

    return ls_local_sql_ask(query, LS_HURRIED, note_row, &has_row) == 0 && !has_row;
}

static bool fits_literal(const char *name)
{
    return strlen(name) < LS_TABLE_NAME_SIZE;
}

/* The server finds the trigger's table before it replicates the statement. */
static bool has_lost_trigger(const struct ls_sql_text *text, const wsrep_key_t *keys, size_t count)
{
    struct ls_sql_text utf8 = *text;
    char *copy = ls_nested_to_utf8(text->at, text->len, &utf8.len);
    char trigger[LS_TABLE_NAME_SIZE];
    struct ls_table_name n;
    bool is_lost = false;

    utf8.at = copy;
    const struct ls_statement st = ls_statement_parse(&utf8);
    (void)ls_lexer_unquote(&st.object.name, trigger, sizeof(trigger));
    for (size_t i = 0; i < count; i++) {
        is_lost |=
            ls_refuse_name_of(&keys[i], &n) && ls_frm_has_lost_trigger(n.db, n.table, trigger);
    }
    free(copy);
    return is_lost;
}

/* The server has written this text, as in SET DEFAULT ROLE 'role' FOR 'user'@'host'. */
static bool has_lost_role(const struct ls_sql_text *text)
{
    struct ls_sql_text quoted = *text;
    char *copy = ls_sql_rewrite_default_role(text, &quoted.len);
    char names[3][LS_OBJECT_NAME_SIZE], literals[3][LS_SQL_LITERAL_SIZE], query[QUERY_SIZE];
    static const char *const before[] = {"SET DEFAULT ROLE", "FOR", "@"};
    bool is_read = true;

    quoted = copy != NULL ? (struct ls_sql_text){copy, quoted.len, 0} : *text;
    struct ls_lexer s = ls_lexer_begin(&quoted);
    for (size_t i = 0; i < 3 && is_read; i++, ls_lexer_next(&s)) {
        is_read = ls_lexer_skip(&s, before[i]);
        (void)ls_lexer_unquote(&s, names[i], sizeof(names[i]));
        is_read = is_read && fits_literal(names[i]);
    }
    free(copy);
    if (!is_read || strcasecmp(names[0], "NONE") == 0) {
        return false;
    }
    snprintf(query, sizeof(query),
             "SELECT 1 FROM mysql.roles_mapping WHERE Role = %s AND User = %s AND LOWER(Host) = "
             "LOWER(%s) COLLATE utf8mb3_bin",
             ls_sql_literal(names[0], literals[0]), ls_sql_literal(names[1], literals[1]),
             ls_sql_literal(names[2], literals[2]));
    return finds_nothing(query);
}

static void keep_last(void *last, const struct ls_object *o)
{
    *(struct ls_object *)last = *o;
}

/* A server gives the role to a later account of that name only when it reloads its privileges. A
 * name without a host may be a role's, whose host is empty. */
static bool lacks_admin(struct ls_lexer s, wsrep_buf_t events)
{
    char user[LS_SQL_LITERAL_SIZE], host[LS_SQL_LITERAL_SIZE], query[QUERY_SIZE];
    struct ls_object admin = {};

    if (!ls_lexer_seek(&s, "WITH ADMIN") ||
        ls_lexer_is(&s, "WITH ADMIN CURRENT_USER|WITH ADMIN CURRENT_ROLE")) {
        return false;
    }
    ls_objects_of_events(events.ptr, events.len, NULL, 0, keep_last, &admin);
    snprintf(query, sizeof(query),
             "SELECT 1 FROM mysql.global_priv WHERE User = %s AND (LOWER(Host) = LOWER(%s) COLLATE "
             "utf8mb3_bin OR Host = '' AND %d)",
             ls_sql_literal(admin.name, user), ls_sql_literal(admin.scope, host),
             strcmp(admin.scope, "%") == 0);
    return admin.kind == LS_OBJECT_ACCOUNT && fits_literal(admin.name) &&
           fits_literal(admin.scope) && finds_nothing(query);
}

static const char *find_fault(const struct ls_sql_text *text, const wsrep_key_t *keys, size_t count,
                              wsrep_buf_t events)
{
    const struct ls_statement st = ls_statement_parse(text);

    if (st.verb == LS_VERB_DROP && st.target == LS_ON_TRIGGER &&
        has_lost_trigger(text, keys, count)) {
        return REFUSED "The trigger's table was renamed meanwhile. Repeat the statement";
    }
    if (st.target == LS_ON_LOGIN && has_lost_role(text)) {
        return REFUSED "The account does not have that role any more. Grant it, and repeat the "
                       "statement";
    }
    if (st.verb == LS_VERB_CREATE && st.target == LS_ON_ROLE && lacks_admin(st.at_verb, events)) {
        return REFUSED "The role's admin does not exist, and would get the role on each node at "
                       "another time. Create that account first";
    }
    return ls_unread_views_are_dropped(events) ? REFUSED
               "This node cannot read the view's file, and would keep the view. Check "
               "the file's permissions and the server's limit of open files"
                                               : NULL;
}

bool ls_premises_refuse(const wsrep_key_t *keys, size_t count, wsrep_buf_t events)
{
    struct ls_rewrite_query query;

    if (!ls_server_has_tables() || !ls_rewrite_read(events.ptr, events.len, &query)) {
        return false;
    }
    const char *fault = find_fault(&query.text, keys, count, events);
    free(query.memory);
    if (fault != NULL) {
        (void)ls_server_fail_statement(fault);
    }
    return fault != NULL;
}
