/* Reads the request of this thread's client, also if the server has refused it unread, and changes
 * how it is shown. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_CLIENT_REQUEST_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_CLIENT_REQUEST_H

#include "plugin/provider/mariadb/server/abi/structs.h"

#include "plugin/sql/lexer.h"

struct ls_client_request {
    enum {
        LS_CLIENT_QUERY,
        LS_CLIENT_PREPARE,
        LS_CLIENT_EXECUTE,
        LS_CLIENT_RESET, /* of the connection, or a change of its user; it has no text */
    } kind;
    bool has_begun; /* the server has begun to work on it */
    struct ls_sql_text text;
    /* The value of an execution's parameter, if that is its only one and a short string. */
    const char *parameter;
    size_t parameter_len;
};

/* Describes the request in *out, whose texts are valid until the server answers. Returns false if
 * the request is of another kind, or cannot be read. */
bool ls_client_request_read(struct ls_client_request *out);

/* ---- the text that is shown ---- */

/* Changes the text that the server logs and shows for this thread's statement. What it has parsed
 * stays. Without patches the text cannot be reached, and nothing happens. */

/* The bytes end with a NUL, and must stay until they are replaced or the statement has ended. */
void ls_shown_text_replace(const struct ls_server_text *with);

#endif
