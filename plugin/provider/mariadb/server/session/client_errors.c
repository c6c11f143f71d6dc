/* See client_errors.h. */
#include "plugin/provider/mariadb/server/session/client_errors.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"

#include <string.h>

/* ---- an expected error ---- */

static bool swallow(struct ls_expected_error *e, void *thd, unsigned code, const char *state,
                    const int *level, const char *text, void **condition)
{
    const bool is_it = code == e->code && text != NULL && strstr(text, e->text) != NULL;

    e->has_come |= is_it;
    return is_it;
}

/* Two destructors, which are never called, and handle_condition(). */
static typeof(swallow) *const functions[] = {swallow, swallow, swallow};

void ls_expected_error_begin(struct ls_expected_error *e, unsigned code, const char *text)
{
    *e = (struct ls_expected_error){
        .functions = (const void *)functions, .code = code, .text = text};
    ls_symbols.push_handler(ls_server_connection(), e);
}

bool ls_expected_error_end(struct ls_expected_error *e)
{
    ls_symbols.pop_handler(ls_server_connection());
    return e->has_come;
}

/* ---- a transaction that is too large ---- */

/* Each text begins with the server's, for which applications may look. */

#define SERVERS_TEXT "Maximum writeset size exceeded"

static thread_local enum ls_size_cause next_cause;

void ls_size_error_note(enum ls_size_cause cause)
{
    next_cause = cause;
}

const char *ls_size_error_advice(enum ls_size_cause cause)
{
    switch (cause) {
    case LS_SIZE_OVER_LIMIT:
        return SERVERS_TEXT
            ": the transaction is larger than wsrep_max_ws_size (repl.max_ws_size, at most 2 GB), "
            "and is rolled back. Commit it in smaller parts, or stream it: run \"SET SESSION "
            "wsrep_trx_fragment_unit='bytes', wsrep_trx_fragment_size=262144\" first. If it is a "
            "table of a dump, make the dump with --skip-no-autocommit, or load it with that "
            "statement as --init-command";
    case LS_SIZE_NO_SPACE:
        return SERVERS_TEXT
            ": the disk of this node's write-set log has no space for the transaction, which is "
            "rolled back. Free three times its size and 128 MiB there, or commit it in smaller "
            "parts. If that disk has space, the node has run out of memory or file descriptors";
    default:
        return SERVERS_TEXT ": the transaction is rolled back. The error log of this node says why";
    }
}

const char *ls_size_error_reword(const char *text)
{
    if (strcmp(text, SERVERS_TEXT) != 0) {
        return text;
    }
    text = ls_size_error_advice(next_cause);
    next_cause = LS_SIZE_OVER_LIMIT;
    return text;
}
