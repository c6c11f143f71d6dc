/* Such a statement has had its effect when it begins to release its locks. Its events are made
 * while it still has the exclusive lock on its object, and ordered once it has none that an applier
 * could need. */
#include "plugin/provider/mariadb/server/checks/unreplicated.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/sql/nested_sql.h"
#include "plugin/provider/mariadb/server/sql/query_event.h"
#include "plugin/server/constants.h"
#include "plugin/sql/rewrite.h"

#include "wsrep/base/alloc.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#define DROP "DROP SEQUENCE IF EXISTS "
#define DROP_FUNCTION "DROP FUNCTION IF EXISTS "

struct pending {
    struct pending *next;
    struct ls_table_name object, key;
    void *event;
    size_t size;
};

static ls_unreplicated_order *_Atomic order;
static bool (*refuses_writes)(void);
static thread_local struct pending *pending;

static bool owns(int space, const char *db, const char *name, int type)
{
    return ls_symbols.owns_lock(ls_symbols.lock_context(ls_server_connection()), space, db, name,
                                type);
}

static struct pending *add(const struct ls_table_name *object, const struct ls_table_name *key)
{
    struct pending *p = ls_alloc_raw(sizeof(*p));

    *p = (struct pending){.next = pending, .object = *object, .key = *key};
    pending = p;
    return p;
}

static void note_routine(const struct ls_sql_text *text)
{
    const struct ls_statement st = ls_statement_parse(text);
    const int space = st.target == LS_ON_FUNCTION ? LS_MDL_KEY_FUNCTION : LS_MDL_KEY_PROCEDURE;
    struct ls_table_name n;

    if (ls_statement_session_resolve(&st.object, &n) &&
        owns(space, n.db, n.table, LS_MDL_EXCLUSIVE)) {
        struct pending *p = add(&n, &(struct ls_table_name){"mysql", "proc"});
        p->event = ls_query_event_create_in(n.db, text, &p->size);
    }
}

static void note_sequences(const struct ls_sql_text *text)
{
    struct ls_lexer s = ls_statement_parse(text).at_name;
    char drop[sizeof(DROP) + (size_t)2 * LS_TABLE_NAME_SIZE + 2];
    struct ls_table_name n;

    do {
        const struct ls_sql_name name = ls_lexer_take_name(&s);

        if (ls_statement_session_resolve(&name, &n) && ls_statement_session_is_temporary(&n) &&
            owns(LS_MDL_KEY_TABLE, n.db, n.table, LS_MDL_EXCLUSIVE)) {
            const char *end = ls_sql_quote(stpcpy(drop, DROP), n.table, strlen(n.table));
            struct pending *p = add(&n, &n);
            p->event = ls_query_event_create_in(
                n.db, &(struct ls_sql_text){drop, (size_t)(end - drop), 0}, &p->size);
        }
    } while (ls_lexer_skip(&s, ","));
}

/* This node executes it again, and must then not drop a stored function of the client's database.
 */
static void note_loadable(const struct ls_sql_text *text)
{
    const struct ls_statement st = ls_statement_parse(text);
    char name[LS_TABLE_NAME_SIZE], drop[sizeof(DROP_FUNCTION) + (size_t)2 * LS_TABLE_NAME_SIZE + 2];
    const struct ls_table_name list = {"mysql", "func"};

    (void)ls_lexer_unquote(&st.object.name, name, sizeof(name));
    const char *end = ls_sql_quote(stpcpy(drop, DROP_FUNCTION), name, strlen(name));
    struct pending *p = add(&list, &list);
    p->event = ls_query_event_create_in(
        list.db, &(struct ls_sql_text){drop, (size_t)(end - drop), 0}, &p->size);
}

static void note_statement(enum ls_session_action action)
{
    struct ls_sql_text text = ls_statement_session_text();
    char *utf8 = ls_nested_to_utf8(text.at, text.len, &text.len);

    text.at = utf8;
    if (action == LS_ACTION_ALTER_ROUTINE) {
        note_routine(&text);
    } else if (action == LS_ACTION_DROP_SEQUENCE) {
        note_sequences(&text);
    } else {
        note_loadable(&text);
    }
    free(utf8);
}

/* The lock on an object's schema is taken before its own, and released after it. */
static bool has_locks(void)
{
    const struct pending *p = pending;

    while (p != NULL && !owns(LS_MDL_KEY_SCHEMA, p->object.db, "", LS_MDL_INTENTION_EXCLUSIVE)) {
        p = p->next;
    }
    return p != NULL;
}

static void order_pending(ls_unreplicated_order *fn)
{
    const bool has_succeeded = ls_session_error() == 0;
    struct pending *p = pending;
    bool ok = true;

    pending = NULL;
    while (p != NULL) {
        struct pending *next = p->next;

        ok = ok && (!has_succeeded || fn(&p->key, &(wsrep_buf_t){p->event, p->size}));
        free(p->event);
        free(p);
        p = next;
    }
    if (!ok) {
        ls_server_fail_statement("The statement has taken effect on this node, and may be missing "
                                 "on the other nodes. Repeat it on a node that accepts writes");
    }
}

void ls_unreplicated_note_release(void)
{
    ls_unreplicated_order *fn = atomic_load(&order);

    if (fn == NULL) {
        return;
    }
    if (pending != NULL) {
        if (!has_locks()) {
            order_pending(fn);
        }
        return;
    }
    const enum ls_session_action action = ls_session_action();
    if ((action == LS_ACTION_ALTER_ROUTINE || action == LS_ACTION_DROP_SEQUENCE) &&
        ls_statement_session_uses_toi()) {
        note_statement(action);
    }
}

static bool drops_function(void)
{
    const struct ls_sql_text text = ls_statement_session_text();
    const struct ls_statement st = ls_statement_parse(&text);

    return st.verb == LS_VERB_DROP && st.target == LS_ON_FUNCTION;
}

/* A statement that the server replicates itself is not local by now. */
bool ls_unreplicated_may_change(const char *db, const char *table)
{
    if (atomic_load(&order) == NULL || strcmp(db, "mysql") != 0 ||
        !ls_statement_session_uses_toi()) {
        return true;
    }
    if (strcmp(table, "func") == 0 && drops_function()) {
        if (refuses_writes()) {
            return false;
        }
        note_statement(LS_ACTION_OTHER);
    }
    return strcmp(table, "proc") != 0 || ls_session_action() != LS_ACTION_ALTER_ROUTINE ||
           !refuses_writes();
}

void ls_unreplicated_watch(ls_unreplicated_order *fn, bool (*refuses)(void))
{
    if (ls_symbols.owns_lock != NULL && ls_symbols.lock_context != NULL &&
        ls_statement_session_init()) {
        refuses_writes = refuses;
        atomic_store(&order, fn);
    }
}
