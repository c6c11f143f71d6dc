/* See engine_refusal.h. */
#include "plugin/provider/ddl/origin/engine_refusal.h"

#include "plugin/provider/ddl/table_facts.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/sql/nested_sql.h"
#include "plugin/sql/engines.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define TEXT_SIZE 512

bool ls_engine_refusal_fail(const struct ls_table_name *t, const char *engine)
{
    char text[TEXT_SIZE];

    snprintf(text, sizeof(text),
             "Table '%s' asks for storage engine %s, which cluster.other_engines=refuse forbids. "
             "Use ENGINE=InnoDB, or run 'lockstepctl set cluster.other_engines=convert'",
             t->table, engine);
    (void)ls_server_fail_statement(text);
    return false;
}

/* A table that the session may not see is left to the server's own error. */
static const char *engine_of_model(const struct ls_sql_name *name)
{
    char engine[LS_ENGINE_NAME_SIZE] = "";
    struct ls_table_name model;

    if (name->name.size > 0 && ls_statement_session_resolve(name, &model) &&
        !ls_statement_session_is_temporary(&model) && ls_table_facts_is_visible(&model)) {
        ls_table_facts_engine(&model, engine);
    }
    return ls_engines_convertible(engine, strlen(engine));
}

const char *ls_engine_refusal_of_create(const struct ls_sql_text *text,
                                        const struct ls_table_name *t)
{
    struct ls_sql_text utf8 = *text;
    char *copy = ls_nested_to_utf8(text->at, text->len, &utf8.len);
    char present[LS_ENGINE_NAME_SIZE] = "";

    utf8.at = copy;
    const struct ls_engines_conversion c = ls_engines_convert(&utf8, ls_session_default_engine());
    const char *engine = c.is_like ? engine_of_model(&c.model) : c.engine;
    if (engine != NULL && ls_statement_parse(&utf8).conditional) {
        ls_table_facts_engine(t, present);
    }
    free(c.text);
    free(copy);
    return present[0] == '\0' ? engine : NULL;
}
