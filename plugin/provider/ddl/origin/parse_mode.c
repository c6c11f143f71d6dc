/* See parse_mode.h. An event can have one sql_mode for its parser, and another in SET STATEMENT. No
 * other setting can be sent twice. */
#include "plugin/provider/ddl/origin/parse_mode.h"

#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/hooks/parsed.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/session/audited_parser.h"
#include "plugin/provider/mariadb/server/session/client_text.h"
#include "plugin/provider/mariadb/server/session/prepared.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define REASON_SIZE 512

static bool refuse(const struct ls_parser_change *c, enum ls_parser_variable v)
{
    char reason[REASON_SIZE];

    snprintf(reason, sizeof(reason),
             "Refused, and no node has changed. The statement %s prepared under another %s, and "
             "the other nodes would read it differently. Prepare it again just before EXECUTE, or "
             "use EXECUTE IMMEDIATE",
             c->parsed.is_known && c->executed.is_known ? "was" : "may have been",
             ls_parser_variable_name(v));
    ls_server_fail_statement(reason);
    return false;
}

static bool find_change(struct ls_parser_change *out)
{
    void *connection = ls_server_connection();

    return connection != NULL &&
           (ls_audited_parser_find(out) || ls_prepared_find(ls_parsed_find(connection), out));
}

bool ls_parse_mode_restore(wsrep_buf_t *events, struct ls_parse_mode *out)
{
    struct ls_parser_change change;
    struct ls_rewrite_query q;
    size_t len = 0;

    *out = (struct ls_parse_mode){};
    if (!find_change(&change) || !ls_rewrite_read(events->ptr, events->len, &q)) {
        return true;
    }
    char *own = ls_client_text(&len);
    const struct ls_sql_text text =
        own != NULL ? (struct ls_sql_text){own, len, q.text.sql_mode} : q.text;
    /* The server writes the text of a view or a stored program itself, for the mode in force. */
    const bool can_send = change.parsed.is_known && own != NULL && len == q.text.len &&
                          memcmp(own, q.text.at, len) == 0;
    const uint64_t mode = change.parsed.of[LS_PARSER_SQL_MODE];
    bool ok = true;

    change.executed.of[LS_PARSER_SQL_MODE] = q.text.sql_mode;
    for (enum ls_parser_variable v = 0; ok && v < LS_PARSER_VARIABLES; v++) {
        ok = (v == LS_PARSER_SQL_MODE && can_send) ||
             !ls_parser_change_matters(&change, v, &text) || refuse(&change, v);
    }
    if (ok && can_send && mode != q.text.sql_mode) {
        out->mode_in_force = q.text.sql_mode;
        out->events = ls_rewrite_sql_mode(events->ptr, events->len, mode, &len);
        *events = (wsrep_buf_t){out->events, len};
    }
    free(own);
    free(q.memory);
    return ok;
}
