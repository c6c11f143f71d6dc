/* Replaces the text of a running statement; see log_only.h. */
#include "plugin/provider/mariadb/server/applier/log_only.h"

#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"

#include "wsrep/base/alloc.h"

#include <stdlib.h>
#include <string.h>

/* It is DDL, so its GTID has the flags that keep a parallel replica from running beside it. */
static const char stand_in[] = "SET STATEMENT sql_notes=1 /*M!101106 , note_verbosity='basic' */ "
                               "FOR DROP VIEW IF EXISTS mysql.`#lockstep`";

/* The text is the event's own copy. Its place and length stay, because the process list reads it
 * meanwhile. */
static bool replace(struct ls_log_only *l, void *thd, unsigned code, const char *state,
                    const int *level, const char *text, void **condition)
{
    const struct ls_server_text *query = ls_symbols.query(thd);

    if (!l->replaced && query->str != NULL && query->length == l->length) {
        memcpy((char *)query->str, l->text, l->length);
        l->replaced = true;
    }
    return false;
}

/* Two destructors, which are never called, and handle_condition(). */
static typeof(replace) *const functions[] = {replace, replace, replace};

/* For free(). */
static char *padded(const char *text, size_t size, size_t length)
{
    char *copy = ls_alloc(length + 1);

    memset(copy, ' ', length - size);
    memcpy(copy + length - size, text, size);
    return copy;
}

void ls_log_only_begin(struct ls_log_only *l, const void *event, size_t size)
{
    const struct ls_symbols *s = &ls_symbols;
    struct ls_rewrite_query q = {};
    bool can = s->push_handler != NULL && s->pop_handler != NULL && s->query != NULL &&
               ls_rewrite_read(event, size, &q);

    *l = (struct ls_log_only){.functions = (const void *)functions,
                              .connection = can ? ls_server_connection() : NULL,
                              .length =
                                  q.text.len > strlen(stand_in) ? q.text.len : strlen(stand_in)};
    if (!can || l->connection == NULL) {
        l->events = ls_rewrite_statement(event, size, LS_STATEMENT_NOTHING, &l->size);
    } else {
        char *text = padded(stand_in, strlen(stand_in), l->length);
        l->events = ls_rewrite_statement(event, size, text, &l->size);
        l->text = padded(q.text.at, q.text.len, l->length);
        free(text);
        s->push_handler(l->connection, l);
    }
    free(q.memory);
}

bool ls_log_only_end(struct ls_log_only *l)
{
    if (l->connection != NULL) {
        ls_symbols.pop_handler(l->connection);
    }
    free(l->text);
    free(l->events);
    return l->replaced;
}
