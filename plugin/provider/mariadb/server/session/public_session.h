/* What a node without patches knows of the session whose TOI statement this thread orders. The
 * command comes from the statement's text, the client's text from the server's description of the
 * connection, and the settings from queries in that session. session.h answers with these where it
 * lacks its symbols. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_PUBLIC_SESSION_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_PUBLIC_SESSION_H

#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/records/facts.h"
#include "plugin/sql/statement.h"
#include "wsrep/api/wsrep_api.h"

struct ls_public_variable {
    char *name, *value; /* the name is in lower case */
};

struct ls_public_session {
    enum ls_command command;
    bool creates_sequence;
    struct ls_server_text text; /* as its client has sent it */
    const void *charset;        /* of that text; NULL: unknown */
    bool was_queried;           /* that has also stopped the timer of max_statement_time */
    bool has_time_limit;        /* in a stored procedure, whose timer goes on */
    unsigned error;             /* of a query that has failed; else 0 */
    struct ls_public_variable *variables; /* those that session.h asks for, if they matter */
    size_t variable_count;
    struct ls_table_name *temporary; /* the statement's tables that are temporary */
    size_t temporary_count;
};

/* Whether the session is known to hold no lock, when the server passes its statement. */
bool ls_public_session_holds_no_lock(void);

/* Reads the session, before its statement is ordered. collation: the client's, or 0. */
void ls_public_session_begin(const struct ls_statement *st, unsigned collation,
                             const wsrep_key_t *keys, size_t count);
void ls_public_session_end(void);
/* Whether the running statement is one of those queries, which can be a COMMIT. */
bool ls_public_session_is_being_read(void);

/* Returns what was read, or NULL outside those two calls. */
const struct ls_public_session *ls_public_session(void);
/* Returns the session's value of a variable, or NULL if it is unknown. */
const char *ls_public_session_value(const char *name);
bool ls_public_session_is_temporary(const char *db, const char *table);

#endif
