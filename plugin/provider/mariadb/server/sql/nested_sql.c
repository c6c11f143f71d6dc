/* Statements run as those of the server's SQL service do, but with the session as it is. */
#include "plugin/provider/mariadb/server/sql/nested_sql.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/server/constants.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define VALUE_MARK "<=>"
#define UNTOUCHED 0xa5
constexpr size_t CHARACTER_MAX = 4;       /* bytes */
constexpr size_t STATEMENT_SIZE = 65'536; /* for a Prepared_statement or an Execute_sql_statement */

static const void *_Atomic statement_functions;

/* Whether a constructor has written to the first quarter of its space, and only there. */
static bool fits(const unsigned char *object)
{
    size_t used = STATEMENT_SIZE;

    while (used > 0 && object[used - 1] == UNTOUCHED) {
        used--;
    }
    return used > 0 && used <= STATEMENT_SIZE / 4;
}

bool ls_nested_objects_fit(void)
{
    unsigned char *object = ls_alloc_raw(STATEMENT_SIZE);

    ls_symbols.begin_runnable(memset(object, UNTOUCHED, STATEMENT_SIZE),
                              (struct ls_server_text){"", 0});
    bool ok = fits(object);
    ls_symbols.begin_statement(memset(object, UNTOUCHED, STATEMENT_SIZE), ls_server_connection());
    if (fits(object)) {
        statement_functions = *(const void **)(void *)object;
        ls_symbols.end_statement(object);
    } else {
        ok = false;
    }
    free(object);
    return ok;
}

const void *ls_nested_statement_functions(void)
{
    return statement_functions;
}

bool ls_nested_execute(const char *text, size_t len)
{
    void *statement = ls_alloc_array(2, STATEMENT_SIZE);

    void *runnable = (char *)statement + STATEMENT_SIZE;
    ls_symbols.begin_runnable(runnable, (struct ls_server_text){text, len});
    ls_symbols.begin_statement(statement, ls_server_connection());
    const bool failed = ls_symbols.run_statement(statement, runnable);
    ls_symbols.end_statement(statement);
    free(statement);
    return !failed;
}

static char *convert(const char *text, size_t len, bool to_utf8, size_t *copy_len)
{
    const struct ls_symbols *s = &ls_symbols;
    const void *client = ls_statement_session_charset();
    char *copy = ls_alloc_raw(len * CHARACTER_MAX + 1);
    unsigned errors = 0;

    if (client == NULL || s->convert == NULL || s->utf8mb3 == NULL ||
        len > UINT32_MAX / CHARACTER_MAX) {
        memcpy(copy, text, len);
        *copy_len = len;
    } else {
        *copy_len = s->convert(copy, (unsigned)len * CHARACTER_MAX, to_utf8 ? s->utf8mb3 : client,
                               text, (unsigned)len, to_utf8 ? client : s->utf8mb3, &errors);
    }
    copy[*copy_len] = '\0';
    return copy;
}

char *ls_nested_to_utf8(const char *text, size_t len, size_t *copy_len)
{
    return convert(text, len, true, copy_len);
}

bool ls_nested_execute_utf8(const char *text)
{
    size_t len = 0;
    char *copy = convert(text, strlen(text), false, &len);
    const bool ok = ls_nested_execute(copy, len);

    free(copy);
    return ok;
}

/* An Internal_error_handler. */
struct catcher {
    const void *functions;
    void *previous;
    unsigned error;
    bool has_value;
    char *value;
    size_t size;
};

static bool catch_condition(struct catcher *c, void *thd, unsigned code, const char *state,
                            const int *level, const char *text, void **condition)
{
    const char *at = code == LS_ER_TRUNCATED_WRONG_VALUE ? strstr(text, VALUE_MARK) : NULL;
    const char *end = at != NULL ? strstr(at + 1, VALUE_MARK) : NULL;

    if (end != NULL) {
        at += strlen(VALUE_MARK);
        snprintf(c->value, c->size, "%.*s", (int)(end - at), at);
        c->has_value = true;
    } else if (c->error == 0 && *level == LS_WARN_LEVEL_ERROR) {
        c->error = code;
    }
    return true;
}

/* Two destructors, which are never called, and handle_condition(). */
static typeof(catch_condition) *const catching[] = {catch_condition, catch_condition,
                                                    catch_condition};

/* A result set would go to the client. So the value comes in the warning that it is no number. */
unsigned ls_nested_select(const char *settings, const char *query, char *value, size_t size)
{
    struct catcher c = {.functions = (const void *)catching, .value = value, .size = size};
    void *connection = ls_server_connection();
    char *text = NULL;

    const int len = asprintf(
        &text, "%sDO CAST(CONCAT_WS(SPACE(0), '" VALUE_MARK "', (%s), '" VALUE_MARK "') AS SIGNED)",
        settings, query);
    LS_ASSERT(len > 0);
    value[0] = '\0';
    ls_symbols.push_handler(connection, &c);
    const bool ok = ls_nested_execute_utf8(text);
    ls_symbols.pop_handler(connection);
    free(text);
    return c.error != 0 || (ok && c.has_value) ? c.error : LS_ER_QUERY_INTERRUPTED;
}
