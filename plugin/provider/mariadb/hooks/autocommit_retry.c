/* The server retries no SELECT, for the same reason. So the ended statement is made to look like
 * one. */
#include "plugin/provider/mariadb/hooks/autocommit_retry.h"

#include "plugin/provider/mariadb/hooks/parsed.h"
#include "plugin/provider/mariadb/server/server.h"
#include "plugin/provider/mariadb/server/session.h"
#include "plugin/provider/mariadb/server/symbols.h"
#include "plugin/provider/mariadb/server/transparent.h"

#include <string.h>
#include <strings.h>

/* A match in a string or a name only costs the retry, and no sql_mode can hide one. */
static bool mentions(const struct ls_server_text *text, const char *word)
{
    const size_t len = strlen(word);

    for (size_t i = 0; i + len <= text->length; i++) {
        if (strncasecmp(text->str + i, word, len) == 0) {
            return true;
        }
    }
    return false;
}

static bool may_have_result(const struct ls_server_text *text)
{
    return text == NULL || mentions(text, "RETURNING") || mentions(text, "EXECUTE");
}

/* A statement can outlast the view that turns the switch off. */
void ls_autocommit_retry_limit(void)
{
    void *connection = ls_transparent_has_been_on() ? ls_server_connection() : NULL;
    struct ls_parsed *p = connection != NULL && may_have_result(ls_session_text())
                              ? ls_parsed_find(connection)
                              : NULL;

    if (p != NULL && ls_parsed_is_outermost(p, connection)) {
        p->command = LS_SQLCOM_SELECT;
    }
}
