/* The server reads a packet into the connection's buffer, ends it with a NUL, and writes its answer
 * over it. The packets are those of the public protocol. */
#include "plugin/provider/mariadb/server/session/client_request.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/client_socket.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/sql/nested_sql.h"

#include "plugin/server/constants.h"
#include "wsrep/base/cursor.h"
#include "wsrep/os/foreign.h"

#include <string.h>

#define LONG_LENGTH 251 /* a length from here on takes several bytes */

static bool is_string_type(uint8_t type)
{
    return type == LS_MYSQL_TYPE_VARCHAR ||
           (type >= LS_MYSQL_TYPE_TINY_BLOB && type <= LS_MYSQL_TYPE_STRING);
}

/* A client may omit the types that it has sent before. The NUL then shows where the value ends. */
static void read_parameter(struct ls_reader *r, struct ls_client_request *out)
{
    (void)ls_get_u8(r);  /* flags */
    (void)ls_get_u32(r); /* iterations */
    const bool is_null = ls_get_u8(r) != 0, has_type = ls_get_u8(r) != 0;
    const uint8_t type = has_type ? (uint8_t)ls_get_u16(r) : LS_MYSQL_TYPE_STRING;
    const uint8_t len = ls_get_u8(r);

    if (!r->failed && !is_null && is_string_type(type) && len < LONG_LENGTH &&
        len < ls_reader_left(r) && memchr(r->pos, '\0', len + 1U) == r->pos + len) {
        out->parameter = (const char *)r->pos;
        out->parameter_len = len;
    }
}

/* The connection points to the last statement that it has looked up. Both objects begin with a
 * Statement, so they have their texts at the same offset. */
static bool find_prepared(void *connection, uint32_t id, struct ls_sql_text *out)
{
    const void *wanted = ls_nested_statement_functions();
    const char *const *words = connection;
    const size_t count = ls_server_connection_size(connection) / sizeof(*words);
    const size_t text_at =
        (size_t)((const char *)ls_symbols.query(connection) - (char *)connection);

    for (size_t i = 0; wanted != NULL && i < count; i++) {
        const void *functions = NULL;
        struct ls_server_statement statement;

        if (words[i] == NULL || (uintptr_t)words[i] % sizeof(void *) != 0 ||
            ls_foreign_peek(words[i], (void *)&functions, sizeof(functions)) < sizeof(functions) ||
            functions != wanted) {
            continue;
        }
        (void)ls_foreign_peek(words[i] + text_at - offsetof(struct ls_server_statement, text),
                              &statement, sizeof(statement));
        if (statement.id == id && statement.text.str != NULL) {
            out->at = statement.text.str;
            out->len = statement.text.length;
            return true;
        }
    }
    return false;
}

bool ls_client_request_read(struct ls_client_request *out)
{
    void *connection = ls_server_connection();
    size_t size = 0;

    if (connection == NULL || ls_symbols.command == NULL || !ls_statement_session_is_known()) {
        return false;
    }
    const int running = ls_symbols.command(connection);
    *out = (struct ls_client_request){.kind = LS_CLIENT_QUERY, .text = ls_statement_session_text()};
    out->has_begun = running != LS_COM_SLEEP;
    if (running == LS_COM_QUERY) {
        return true;
    }
    const void *packet = ls_client_socket_packet(&size);
    struct ls_reader r = ls_reader_init(packet, size);
    const uint8_t command = ls_get_u8(&r);

    if (running == LS_COM_STMT_EXECUTE && command == LS_COM_STMT_EXECUTE) {
        const uint32_t id = ls_get_u32(&r);

        out->kind = LS_CLIENT_EXECUTE;
        read_parameter(&r, out);
        return find_prepared(connection, id, &out->text);
    }
    if (running == LS_COM_SLEEP &&
        (command == LS_COM_RESET_CONNECTION || command == LS_COM_CHANGE_USER)) {
        *out = (struct ls_client_request){.kind = LS_CLIENT_RESET};
        return true;
    }
    if (running != LS_COM_SLEEP || (command != LS_COM_QUERY && command != LS_COM_STMT_PREPARE)) {
        return false;
    }
    out->kind = command == LS_COM_QUERY ? LS_CLIENT_QUERY : LS_CLIENT_PREPARE;
    out->text.at = (const char *)r.pos;
    out->text.len = strnlen(out->text.at, ls_reader_left(&r));
    return true;
}

/* ---- the text that is shown ---- */

/* The process list copies the text under the connection's lock. */

void ls_shown_text_replace(const struct ls_server_text *with)
{
    /* Without that symbol the text is a copy, which its owner frees. */
    const struct ls_server_text *text = ls_symbols.query != NULL ? ls_session_text() : NULL;

    if (text != NULL && ls_symbols.lock != NULL && ls_symbols.unlock != NULL) {
        ls_symbols.lock(ls_server_connection());
        *(struct ls_server_text *)text = *with;
        ls_symbols.unlock(ls_server_connection());
    }
}
