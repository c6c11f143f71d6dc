/* See guarded_session.h. */
#include "plugin/provider/mariadb/server/session/guarded_session.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/server/constants.h"

#include <stdio.h>
#include <string.h>

#define NO_TRANSACTION (~0ULL)

static void *connection(void)
{
    const struct ls_symbols *s = &ls_symbols;

    return s->replicates != NULL && s->is_local != NULL && s->transaction_id != NULL
               ? ls_server_connection()
               : NULL;
}

/* The thread that writes the rows of INSERT DELAYED has that name, and no wsrep_on. */
bool ls_guarded_session_is_client(const char *user)
{
    void *c = connection();

    return c != NULL && ls_server_connection_id() != 0 && ls_symbols.is_local(c) &&
           (ls_symbols.replicates(c) || strcmp(user, "delayed") == 0);
}

bool ls_guarded_session_has_client(void)
{
    void *c = connection();

    return c != NULL && ls_server_connection_id() != 0 && ls_symbols.is_local(c);
}

bool ls_guarded_session_is_ordered(void)
{
    void *c = connection();

    return c != NULL && !ls_symbols.is_local(c);
}

bool ls_guarded_session_transaction(uint64_t *id)
{
    void *c = connection();

    *id = c != NULL ? ls_symbols.transaction_id(c) : NO_TRANSACTION;
    return *id != NO_TRANSACTION;
}

bool ls_guarded_session_may_lose_rows(bool has_savepoint)
{
    const long long unchecked = LS_OPTION_NO_FOREIGN_KEY_CHECKS | LS_OPTION_RELAXED_UNIQUE_CHECKS;

    return !ls_patches_have(LS_FOR_SAFETY) && ls_server_is_in_transaction() &&
           (has_savepoint || ls_symbols.test_options(connection(), unchecked) == unchecked) &&
           ls_guarded_session_is_client("");
}

bool ls_guarded_session_follows_replacements(void)
{
    return !ls_patches_have(LS_FOR_SAFETY);
}

void ls_guarded_session_stop(const char *reason)
{
    char kill[sizeof("KILL QUERY 18446744073709551615")];

    if (reason != NULL) {
        (void)ls_server_fail_statement(reason);
    }
    snprintf(kill, sizeof(kill), "KILL QUERY %lu", ls_server_connection_id());
    (void)ls_local_sql_ask(kill, LS_HURRIED, NULL, NULL);
}
