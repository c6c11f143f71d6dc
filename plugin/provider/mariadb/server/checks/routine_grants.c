/* Asks the server who has both rights on the new routine. That needs no patch, and granting them
 * again does no harm where CREATE OR REPLACE has kept those of other accounts. */
#include "plugin/provider/mariadb/server/checks/routine_grants.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/mariadb/server/sql/query_event.h"

#include "plugin/binlog/events.h"
#include "plugin/sql/edit.h"
#include "plugin/sql/rewrite.h"
#include "wsrep/base/alloc.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t QUERY_SIZE = 512 + 2 * LS_SQL_LITERAL_SIZE;
#define QUERY                                                                                      \
    "SELECT Routine_type, Db, Routine_name, User, Host FROM mysql.procs_priv "                     \
    "WHERE LOWER(Db) = LOWER(%s) AND LOWER(Routine_name) = LOWER(%s) "                             \
    "AND Routine_type LIKE '%s%%' AND Host <> '' AND FIND_IN_SET('Execute', Proc_priv) "           \
    "AND FIND_IN_SET('Alter Routine', Proc_priv)"

enum { TYPE, DB, NAME, USER, HOST, COLUMNS };

static ls_unreplicated_order *_Atomic order;
static thread_local char *query; /* NULL: the statement creates no routine */

void ls_routine_grants_watch(ls_unreplicated_order *fn)
{
    atomic_store(&order, fn);
}

/* The server writes this text itself, with the names in UTF-8. */
static void note_statement(const struct ls_binlog_event *e, const struct ls_query *q)
{
    char db[LS_TABLE_NAME_SIZE], name[LS_TABLE_NAME_SIZE], literals[2][LS_SQL_LITERAL_SIZE];
    struct ls_query_session session;

    ls_events_session(e, &session);
    const struct ls_statement st =
        ls_statement_parse(&(struct ls_sql_text){q->text, q->len, session.sql_mode});
    if (st.verb != LS_VERB_CREATE || st.object.name.size == 0 ||
        (st.target != LS_ON_PROCEDURE && st.target != LS_ON_FUNCTION &&
         st.target != LS_ON_PACKAGE)) {
        return;
    }
    snprintf(db, sizeof(db), "%.*s", (int)q->db_len, q->db);
    if (st.object.db.size > 0) {
        (void)ls_lexer_unquote(&st.object.db, db, sizeof(db));
    }
    (void)ls_lexer_unquote(&st.object.name, name, sizeof(name));
    query = ls_alloc_raw(QUERY_SIZE);
    snprintf(query, QUERY_SIZE, QUERY, ls_sql_literal(db, literals[0]),
             ls_sql_literal(name, literals[1]), st.target_word);
}

void ls_routine_grants_begin(wsrep_buf_t events)
{
    struct ls_reader r = ls_reader_init(events.ptr, events.len);
    struct ls_binlog_event e;
    struct ls_query q;

    ls_routine_grants_end(false);
    while (query == NULL && ls_server_has_tables() && ls_events_next(&r, &e)) {
        if (ls_events_query(&e, &q)) {
            note_statement(&e, &q);
            free(q.inflated);
        }
    }
}

struct grants {
    struct ls_edit *list;
    size_t count;
};

static void take_grant(void *ctx, const struct ls_own_row *row)
{
    static const char *const before[COLUMNS] = {"GRANT EXECUTE, ALTER ROUTINE ON ", " ", ".",
                                                " TO ", "@"};
    struct grants *g = ctx;
    struct ls_edit text = {};

    for (size_t i = 0; i < COLUMNS; i++) {
        char *quoted = ls_alloc(2 * row->lengths[i] + sizeof("``"));

        (void)ls_sql_quote(quoted, row->values[i], row->lengths[i]);
        const char *word = i == TYPE ? row->values[i] : quoted;
        ls_edit_append(&text, before[i], strlen(before[i]));
        ls_edit_append(&text, word, strlen(word));
        free(quoted);
    }
    g->list = ls_resize_array(g->list, g->count + 1, sizeof(text));
    g->list[g->count++] = text;
}

/* MariaDB 10.11 knows packages only under sql_mode=ORACLE. */
static bool order_grant(ls_unreplicated_order *fn, const struct ls_edit *text)
{
    const uint64_t mode = LS_MODE_NO_AUTO_CREATE_USER | LS_MODE_ORACLE;
    size_t size = 0;
    void *event =
        ls_query_event_create_in("", &(struct ls_sql_text){text->text, text->len, mode}, &size);
    const bool ok = fn(&(struct ls_table_name){"mysql", "procs_priv"}, &(wsrep_buf_t){event, size});

    free(event);
    return ok;
}

void ls_routine_grants_end(bool has_succeeded)
{
    ls_unreplicated_order *fn = atomic_load(&order);
    struct grants g = {};
    bool ok = true;

    if (query != NULL && has_succeeded && fn != NULL && ls_own_session_known()) {
        ok = ls_local_sql_ask(query, LS_PATIENT, take_grant, &g) == 0;
    }
    free(query);
    query = NULL;
    for (size_t i = 0; i < g.count; i++) {
        ok = ok && order_grant(fn, &g.list[i]);
        free(g.list[i].text);
    }
    free(g.list);
    if (!ok) {
        (void)ls_server_fail_statement(
            "All nodes have the routine, but its creator's rights on it may be missing on the "
            "other nodes. Run GRANT EXECUTE, ALTER ROUTINE for it on a node that accepts writes");
    }
}
