/* In place of failed rows the server orders an empty transaction, which it has not prepared. After
 * a failed fragment it commits the removal of the earlier ones, so there only the error shows. */
#include "plugin/provider/mariadb/server/applier/apply_failure.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/records/error_classes.h"

#include "plugin/server/constants.h"
#include "wsrep/base/text.h"

#include <errno.h>
#include <stddef.h>
#include <string.h>

constexpr size_t ERRORS_KEPT = 4; /* further ones follow from these */
#define BAD_ADDRESS "(Errcode: 14 "
#define UNNAMED_FILE "'UNKNOWN'" /* the server keeps no name for a high descriptor */

static_assert(EFAULT == 14, "as in BAD_ADDRESS");

static thread_local bool raised;
static thread_local struct ls_raised_error errors[ERRORS_KEPT];
static thread_local size_t error_count;

void ls_apply_failure_reset(void)
{
    raised = false;
    error_count = 0;
}

bool ls_apply_failure_is_of_copy(unsigned code, const char *message)
{
    return code == LS_EE_WRITE && strstr(message, BAD_ADDRESS) != NULL &&
           (strstr(message, "/GRA_") != NULL || strstr(message, UNNAMED_FILE) != NULL);
}

void ls_apply_failure_note(unsigned code, const char *message, bool is_first)
{
    raised = raised || (code != LS_ER_KEY_NOT_FOUND && code != LS_HA_ERR_CRASHED_ON_USAGE);
    error_count = is_first ? 0 : error_count;
    if (error_count < ERRORS_KEPT) {
        struct ls_raised_error *e = &errors[error_count++];
        e->code = code;
        ls_text_copy(e->message, sizeof(e->message), message);
    }
}

void ls_apply_failure_note_audited(unsigned code, const char *message)
{
    if (!ls_patches_have(LS_FOR_SAFETY) && !ls_apply_failure_is_of_copy(code, message)) {
        ls_apply_failure_note(code, message, ls_session_error() == 0);
    }
}

const struct ls_raised_error *ls_apply_failure_error(size_t index)
{
    return index < error_count ? &errors[index] : NULL;
}

bool ls_apply_failure_is_seen(bool fragment)
{
    void *connection = ls_symbols.transaction_state != NULL ? ls_server_connection() : NULL;

    if (fragment) {
        return raised;
    }
    return connection != NULL && strcmp(ls_symbols.transaction_state(connection), "executing") == 0;
}

/* ---- the error of a TOI statement ---- */

/* Puts a handler below the server's own ones, which sees each error that those let pass. */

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
