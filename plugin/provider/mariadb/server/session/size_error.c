/* See size_error.h. Each text begins with the server's, for which applications may look. */
#include "plugin/provider/mariadb/server/session/size_error.h"

#include <string.h>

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
