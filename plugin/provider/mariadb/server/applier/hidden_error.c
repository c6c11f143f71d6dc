/* Puts a handler below the server's own ones, which sees each error that those let pass. */
#include "plugin/provider/mariadb/server/applier/hidden_error.h"

#include "plugin/provider/ddl/rules/error_classes.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/server/constants.h"

#include "wsrep/base/text.h"

#include <stddef.h>

typedef bool handler_fn(struct ls_error_watch *w, void *thd, unsigned code, const char *state,
                        const int *level, const char *text, void **condition);

/* Of several errors the first is the statement's. One that the server has cleared to go on, as for
 * IF EXISTS, is followed by a note, and does not count. */
static bool see(struct ls_error_watch *w, void *thd, unsigned code, const char *state,
                const int *level, const char *text, void **condition)
{
    if (ls_symbols.status(thd) == 0) {
        w->error = *level == LS_WARN_LEVEL_ERROR ? code : 0;
        ls_text_copy(w->text, sizeof(w->text), text != NULL ? text : "");
    }
    if (*level == LS_WARN_LEVEL_ERROR && ls_refusal_of(code) == LS_REFUSAL_SESSION) {
        w->refusal = code;
    }
    return w->swallows != NULL && atomic_load(w->swallows);
}

/* Two destructors, which are never called, and handle_condition(). */
static handler_fn *const functions[] = {see, see, see};

void ls_hidden_error_begin(struct ls_error_watch *w)
{
    const struct ls_symbols *s = &ls_symbols;
    bool can = s->push_handler != NULL && s->pop_handler != NULL && s->status != NULL;

    *w = (struct ls_error_watch){.functions = (const void *)functions,
                                 .connection = can ? ls_server_connection() : NULL};
    if (can && w->connection != NULL) {
        s->push_handler(w->connection, w);
    }
}

unsigned ls_hidden_error_end(struct ls_error_watch *w)
{
    if (w->connection == NULL) {
        return 0;
    }
    ls_symbols.pop_handler(w->connection);
    return w->error;
}
