/* See expected_error.h. */
#include "plugin/provider/mariadb/server/session/expected_error.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"

#include <string.h>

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
